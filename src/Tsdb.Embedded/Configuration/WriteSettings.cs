using Tsdb.Model.Writing;

namespace Tsdb.Embedded.Configuration;

/// <summary>The settings of the write endpoints.</summary>
internal static class WriteSettings
{
    private static readonly Ingest.LineProtocol.LineProtocolOptions LineDefaults = new();

    public static Setting<Durability> Durability { get; } = SettingTypes.Choice(
        "Write:Durability", Model.Writing.Durability.Always,
        "When a write is acknowledged: `always`, `interval` or `os`. `always` waits for the WAL fsync. `interval` fsyncs every `Storage:WalSyncInterval`, " +
        "and `os` leaves that to the operating system; both can lose acknowledged writes in a power loss.");

    public static Setting<bool> AllowWeakerDurability { get; } = SettingTypes.Flag(
        "Write:AllowWeakerDurability", false, "Allow a request to choose a weaker durability. Applies to the `durability` parameter.");

    public static Setting<long> MaxLineProtocolBytes { get; } = SettingTypes.Size(
        "Write:MaxLineProtocolBytes", 1L << 30, 1L << 10, 1L << 40, "Maximum line protocol body, decompressed.");

    public static Setting<long> MaxRemoteWriteBytes { get; } = SettingTypes.Size(
        "Write:MaxRemoteWriteBytes", 32L << 20, 1L << 10, 1L << 30, "Maximum remote write body, decompressed.");

    public static Setting<long> MaxLineBytes { get; } = SettingTypes.Size(
        "Write:MaxLineBytes", LineDefaults.MaxLineBytes, 1L << 10, 4L << 20, "Maximum length of a line of line protocol.");

    public static Setting<long> MaxLabels { get; } = SettingTypes.Count(
        "Write:MaxLabels", "labels", LineDefaults.MaxLabels, 2, 1024, "Maximum labels per series, including the metric name.");

    public static Setting<long> MaxLabelNameBytes { get; } = SettingTypes.Size(
        "Write:MaxLabelNameBytes", LineDefaults.MaxLabelNameBytes, 16, 64L << 10, "Maximum length of a label name.");

    public static Setting<long> MaxLabelValueBytes { get; } = SettingTypes.Size(
        "Write:MaxLabelValueBytes", LineDefaults.MaxLabelValueBytes, 16, 1L << 20,
        "Maximum length of a label value or metric name.");

    public static Setting<long> MaxStringBytes { get; } = SettingTypes.Size(
        "Write:MaxStringBytes", LineDefaults.MaxStringBytes, 1, Ingest.LineProtocol.LineProtocolOptions.MaxStorableStringBytes,
        "Maximum length of a string field.");

    public static Setting<bool> StoreStrings { get; } = SettingTypes.Flag(
        "Write:StoreStrings", LineDefaults.StoreStrings,
        "Store string fields, and integers beyond 2^53 exactly. If disabled, strings are skipped and such integers are rounded.");

    public static Setting<bool> DetectPrecision { get; } = SettingTypes.Flag(
        "Write:DetectPrecision", true,
        "Infer the timestamp unit of line protocol without `precision`. The unit is seconds, milliseconds or microseconds if that puts the first timestamp " +
        "between 2000 and tomorrow. Otherwise, or if disabled, it is nanoseconds.");

    public static Setting<bool?> AddDatabaseLabel { get; } = SettingTypes.FlagOrAuto(
        "Write:AddDatabaseLabel",
        "Store the `db` or `bucket` parameter as the label `db`. This keeps databases apart. `auto` uses the choice that the data directory was created " +
        "with, which is true for a new one.");

    public static Setting<long> MaxOtlpBytes { get; } = SettingTypes.Size(
        "Otlp:MaxRequestBytes", 32L << 20, 1L << 10, 1L << 30, "Maximum OTLP request, decompressed.");
}
