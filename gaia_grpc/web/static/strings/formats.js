// Numbers, plurals, lists and lengths of time, as a language writes them.
const SHORT = 3; // so many names stand in a line

export function formats(language) {
  const number = new Intl.NumberFormat(language, { maximumFractionDigits: 0 });
  const cents = new Intl.NumberFormat(language, { minimumFractionDigits: 2, maximumFractionDigits: 6 });
  const rules = new Intl.PluralRules(language);
  const names = new Intl.ListFormat(language);
  const unit = (name, digits = 0) =>
    new Intl.NumberFormat(language, {
      style: "unit", unit: name, minimumFractionDigits: digits, maximumFractionDigits: digits,
    }).format;
  const [ms, tenthMs, s, min, h] = [unit("millisecond"), unit("millisecond", 1), unit("second"), unit("minute"), unit("hour")];
  const [mb, gb, tenthGb] = [unit("megabyte"), unit("gigabyte"), unit("gigabyte", 1)];
  const seconds = (length) => Math.max(0, Math.round(length / 1000));
  const minutes = (length) => Math.max(1, Math.round(length / 60000));
  const pick = (count, one, many) => (rules.select(count) === "one" ? one : many);
  return {
    number,
    // An answer may be right in part.
    amount: new Intl.NumberFormat(language, { maximumFractionDigits: 1 }).format,
    percent: new Intl.NumberFormat(language, { style: "percent" }).format,
    // Millionths of a currency that GAIA does not know. It is never rounded: a cost or a cap may be less than a cent.
    money: (micros) => cents.format(micros / 1e6),
    minutes,
    pick,
    plural: (count, one, many) => `${number.format(count)} ${pick(count, one, many)}`,
    and: (all) => names.format(all),
    // Returns a function that lists a few names. `withMore(names, count)` tells of the others.
    clipped: (withMore) => (all) => (all.length > SHORT ? withMore(all.slice(0, SHORT).join(", "), all.length - SHORT) : all.join(", ")),
    duration(length) {
      const all = seconds(length);
      return all < 60 ? s(all) : `${min(Math.floor(all / 60))} ${s(all % 60)}`;
    },
    span: (length) => (seconds(length) < 120 ? s(seconds(length)) : length < 7200000 ? min(minutes(length)) : h(length / 3600000)),
    wait: (length) => (seconds(length) < 60 ? s(seconds(length)) : min(minutes(length))).replace(" ", "\u00a0"),
    short: (length) => (length < 10 ? tenthMs(length) : length < 10000 ? ms(length) : s(seconds(length))),
    size: (bytes) => (bytes >= 1e10 ? gb(bytes / 1e9) : bytes >= 1e9 ? tenthGb(bytes / 1e9) : mb(Math.ceil(bytes / 1e6))),
  };
}
