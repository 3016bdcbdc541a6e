"""SmolLM2-135M-Instruct (Apache 2.0) as a file for llama.cpp, which reads only GGUF."""

import json
import os
from pathlib import Path

MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct"
FILE = Path(__file__).resolve().parents[2] / ".cache" / "smollm2-135m-instruct.gguf"
FIELDS = {
    "block_count": "num_hidden_layers",
    "context_length": "max_position_embeddings",
    "embedding_length": "hidden_size",
    "feed_forward_length": "intermediate_size",
    "head_count": "num_attention_heads",
    "head_count_kv": "num_key_value_heads",
    "rope_freq_base": "rope_theta",
    "layer_norm_rms_eps": "rms_norm_eps",
    "bos_token_id": "bos_token_id",
    "eos_token_id": "eos_token_id",
}
"""Names in GGUF, and in the model's config.json."""


def model_file():
    """Returns the file. The first call downloads the model, 270 MB, and converts it."""
    if FILE.exists():
        return FILE
    import gguf

    os.environ["HF_HUB_DISABLE_TELEMETRY"] = "1"
    from huggingface_hub import hf_hub_download

    def fetch(name):
        return Path(hf_hub_download(MODEL, name, token=False))

    config, tokenizer, chat = (
        json.loads(fetch(f"{name}.json").read_bytes())
        for name in ("config", "tokenizer", "tokenizer_config")
    )
    FILE.parent.mkdir(exist_ok=True)
    writer = gguf.GGUFWriter(FILE.with_suffix(".part"), "llama")
    for theirs, ours in FIELDS.items():
        getattr(writer, f"add_{theirs}")(config[ours])
    _add_tokenizer(gguf, writer, tokenizer)
    writer.add_chat_template(chat["chat_template"])
    _add_weights(gguf, writer, config, fetch("model.safetensors").read_bytes())
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()
    return FILE.with_suffix(".part").rename(FILE)


def _add_tokenizer(gguf, writer, tokenizer):
    tokens = {number: token for token, number in tokenizer["model"]["vocab"].items()}
    kinds = [gguf.TokenType.NORMAL] * len(tokens)
    for added in tokenizer["added_tokens"]:
        kinds[added["id"]] = gguf.TokenType.CONTROL
    writer.add_tokenizer_model("gpt2")
    writer.add_tokenizer_pre("smollm")
    writer.add_add_bos_token(False)
    writer.add_token_list([tokens[number] for number in range(len(tokens))])
    writer.add_token_types(kinds)
    writer.add_token_merges(tokenizer["model"]["merges"])


def _add_weights(gguf, writer, config, data):
    import numpy as np

    start = 8 + int.from_bytes(data[:8], "little")
    index = json.loads(data[8:start])
    index.pop("__metadata__", None)
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
    head_size = config["hidden_size"] // config["num_attention_heads"]
    for name, entry in index.items():
        first, last = entry["data_offsets"]
        bfloats = np.frombuffer(data[start + first : start + last], np.uint8)
        tensor = gguf.dequantize(bfloats, gguf.GGMLQuantizationType.BF16).reshape(entry["shape"])
        if "q_proj" in name or "k_proj" in name:
            # The rotary embedding pairs a head's halves here, and neighbouring rows in llama.cpp.
            rows = np.arange(len(tensor)).reshape(-1, 2, head_size // 2)
            tensor = tensor[rows.transpose(0, 2, 1).ravel()]
        kind = gguf.GGMLQuantizationType["Q8_0" if tensor.ndim == 2 else "F32"]
        target = names.get_name(name, (".weight",))
        writer.add_tensor(target, gguf.quantize(tensor, kind), raw_dtype=kind)
