using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>Formats <c>--help</c>: one section per group of <see cref="Settings"/>, and one line per option.</summary>
internal static class HelpText
{
    private static readonly (string Usage, string Text)[] GeneralOptions =
    [
        ("--config FILE", "JSON configuration file; overrides appsettings.json"),
        ("--version", "Print the version and exit"),
        ("-h, --help", "Print this help and exit"),
    ];

    public static string Format(string program) => string.Join(Environment.NewLine, (string[])
    [
        "TsdbServer: a time series database with PromQL and the Prometheus, InfluxDB and OpenTelemetry write APIs.",
        "",
        $"Usage: {program} [options]",
        "",
        .. Section("General", GeneralOptions),
        .. Settings.Groups.SelectMany(group => Section(group.Title, [.. group.Members.Select(setting => (UsageOf(setting), TextOf(setting)))])),
        "An option without a placeholder is Boolean, and accepts an optional true or false.",
        "Write durations as 30s or 1h30m, and sizes as 64MiB.",
        "Every setting can also be an environment variable (TSDB_QUERY_TIMEOUT) or a JSON key (Tsdb:Query:Timeout).",
        "The command line takes precedence over the environment, and the environment over files.",
        "The flags of Prometheus, such as --config.file, are accepted too: see docs/using/from-prometheus.md.",
        "The full reference is docs/configuration.md.",
        "",
    ]);

    private static string[] Section(string title, (string Usage, string Text)[] options)
    {
        int width = options.Max(option => option.Usage.Length);
        return [$"{title}:", .. options.Select(option => $"  {option.Usage.PadRight(width)}  {option.Text}"), ""];
    }

    private static string UsageOf(Setting setting) => setting.IsFlag ? setting.Option : $"{setting.Option} {setting.ValueName}";

    private static string TextOf(Setting setting)
    {
        string summary = setting.Description.Split(". ")[0].TrimEnd('.').Replace("`", "", StringComparison.Ordinal);
        string?[] notes =
        [
            setting.ValueName is "NUMBER" or "SIZE" or "DURATION" ? setting.Range : null,
            setting.IsRepeatable ? "repeatable" : null,
            setting.DefaultText is "" or "none" or "false" ? null : $"default {setting.DefaultText}",
        ];
        return string.Join("; ", notes.OfType<string>()) is { Length: > 0 } details ? $"{summary} [{details}]" : summary;
    }
}
