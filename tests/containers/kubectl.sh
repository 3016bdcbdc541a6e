# `kubectl exec` and `kubectl create secret` for pods that run as containers.
# A Secret is a folder in $SECRETS.
kubectl() {
  case "$1 $2" in
    "exec "*) docker exec "${2#deploy/}" "${@:4}" ;;
    "create secret")
      local folder=$SECRETS/$4 flag
      mkdir -p "$SECRETS"
      mkdir "$folder"
      for flag in "${@:5}"; do
        case $flag in
          --from-file=*) cp "${flag#*=}" "$folder" ;;
          --cert=*) cp "${flag#*=}" "$folder/tls.crt" ;;
          --key=*) cp "${flag#*=}" "$folder/tls.key" ;;
          *) return 1 ;;
        esac
      done ;;
    *) return 1 ;;
  esac
}
