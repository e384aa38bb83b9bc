namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts the IDs of Grafana's units.</summary>
internal static class GrafanaUnits
{
    private const string DecimalBytes = DashboardRules.SuffixUnit + "B";

    /// <summary>Sets the unit, the scale and the texts of a Boolean, unless <paramref name="id"/> is null.</summary>
    public static Override WithUnit(this Override options, string? id, List<string> notes)
    {
        if (id is null)
        {
            return options;
        }

        (string Unit, double? Scale)? converted = Of(id) ?? (SuffixOf(id) is { } suffix ? (DashboardRules.SuffixUnit + suffix, null) : null);
        if (converted is null)
        {
            notes.Add($"the unit {id} is shown as a plain number");
        }

        return options with { Unit = converted?.Unit ?? "number", Scale = converted?.Scale, Mappings = MappingsOf(id) ?? options.Mappings };
    }

    private static ValueMapping[]? MappingsOf(string id) => id switch
    {
        "bool" => Boolean("True", "False"),
        "bool_yes_no" => Boolean("Yes", "No"),
        "bool_on_off" => Boolean("On", "Off"),
        _ => null,
    };

    // The first match applies, so the ranges have every number but 0.
    private static ValueMapping[] Boolean(string set, string unset) =>
        [new("0", Text: unset), new("false", Text: unset), new("true", Text: set), new(From: 0, Text: set), new(To: 0, Text: set)];

    private static (string Unit, double? Scale)? Of(string id) => id switch
    {
        "none" or "short" or "locale" or "sishort" or "sci" or "string" or "bool" or "bool_yes_no" or "bool_on_off" => ("number", null),
        "cps" or "ops" or "reqps" or "rps" or "wps" or "iops" or "pps" or "eps" or "mps" or "recps" or "rowsps" => ("per-second", null),
        "percentunit" => ("ratio", null),
        "percent" or "humidity" => ("percent", null),
        "bytes" => ("bytes", null),
        "decbytes" => (DecimalBytes, null),
        "kbytes" or "mbytes" or "gbytes" or "tbytes" or "pbytes" => ("bytes", Power(1024, id[0])),
        "deckbytes" or "decmbytes" or "decgbytes" or "dectbytes" or "decpbytes" => (DecimalBytes, Power(1000, id[3])),
        "bits" or "decbits" => ("bits", null),
        "binBps" => ("bytes-per-second", null),
        "Bps" => (DecimalBytes + "/s", null),
        "KBs" or "MBs" or "GBs" or "TBs" => (DecimalBytes + "/s", Power(1000, id[0])),
        "KiBs" or "MiBs" or "GiBs" or "TiBs" => ("bytes-per-second", Power(1024, id[0])),
        "bps" or "binbps" => ("bits-per-second", null),
        "Kbits" or "Mbits" or "Gbits" or "Tbits" => ("bits-per-second", Power(1000, id[0])),
        "Kibits" or "Mibits" or "Gibits" or "Tibits" => ("bits-per-second", Power(1024, id[0])),
        "s" or "dtdurations" or "dthms" or "dtdhms" or "clocks" => ("seconds", null),
        "ms" or "dtdurationms" or "clockms" => ("milliseconds", null),
        "ns" => ("seconds", 1e-9),
        "µs" => ("seconds", 1e-6),
        "m" => ("seconds", 60),
        "h" => ("seconds", 3600),
        "d" => ("seconds", 86400),
        _ when id.StartsWith("dateTime", StringComparison.Ordinal) || id.StartsWith("time:", StringComparison.Ordinal) => ("time", 0.001),
        _ => null,
    };

    private static string? SuffixOf(string id) => id switch
    {
        "celsius" => "°C",
        "fahrenheit" => "°F",
        "kelvin" => "K",
        "hertz" or "rothz" => "Hz",
        "rotrpm" => "rpm",
        "volt" => "V",
        "mvolt" => "mV",
        "amp" => "A",
        "mamp" => "mA",
        "watt" => "W",
        "kwatt" => "kW",
        "mwatt" => "mW",
        "watth" => "Wh",
        "kwatth" => "kWh",
        "joule" => "J",
        "pressurehpa" => "hPa",
        "dB" or "dBm" or "ppm" or "lux" => id,
        "cpm" or "opm" or "reqpm" or "rpm" or "wpm" or "epm" or "mpm" or "recpm" or "rowspm" => "per min",
        _ => id.Split(':', 2) is ["suffix" or "si" or "count", var text] && !string.IsNullOrWhiteSpace(text) ? text.Trim() : null,
    };

    private static double Power(double thousand, char prefix) => Math.Pow(thousand, "kmgtp".IndexOf(char.ToLowerInvariant(prefix)) + 1);
}
