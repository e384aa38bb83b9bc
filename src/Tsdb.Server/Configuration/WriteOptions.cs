using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Writing;

namespace Tsdb.Server.Configuration;

/// <summary>Settings of the write endpoints.</summary>
/// <param name="Durability">When a write is acknowledged.</param>
/// <param name="AllowWeakerDurability">Whether a request may choose a weaker durability.</param>
/// <param name="MaxLineProtocolBytes">The maximum decoded size of a line-protocol body.</param>
/// <param name="MaxRemoteWriteBytes">The maximum decoded size of a remote-write body.</param>
/// <param name="Lines">Limits of a line.</param>
/// <param name="DetectPrecision">Whether the timestamp unit is inferred if a request gives no precision.</param>
/// <param name="AddDatabaseLabel">
/// Whether the <c>db</c> or <c>bucket</c> parameter becomes a label <c>db</c>; null to use the choice recorded in the data directory.
/// </param>
internal sealed record WriteOptions(
    Durability Durability,
    bool AllowWeakerDurability,
    long MaxLineProtocolBytes,
    long MaxRemoteWriteBytes,
    LineProtocolOptions Lines,
    bool DetectPrecision,
    bool? AddDatabaseLabel)
{
    public static WriteOptions Read(SettingReader reader) => new(
        reader.Get(Settings.WriteDurability),
        reader.Get(Settings.WriteAllowWeakerDurability),
        reader.Get(Settings.WriteMaxLineProtocolBytes),
        reader.Get(Settings.WriteMaxRemoteWriteBytes),
        new LineProtocolOptions
        {
            MaxLineBytes = (int)reader.Get(Settings.WriteMaxLineBytes),
            MaxLabels = (int)reader.Get(Settings.WriteMaxLabels),
            MaxLabelNameBytes = (int)reader.Get(Settings.WriteMaxLabelNameBytes),
            MaxLabelValueBytes = (int)reader.Get(Settings.WriteMaxLabelValueBytes),
            MaxStringBytes = (int)reader.Get(Settings.WriteMaxStringBytes),
            StoreStrings = reader.Get(Settings.WriteStoreStrings),

            // A protocol that is no longer used keeps its cache, which must leave memory for the series of the others.
            SeriesCacheBytes = MemorySettings.ShareOfMemory(4),
        },
        reader.Get(Settings.WriteDetectPrecision),
        reader.Get(Settings.WriteAddDatabaseLabel));
}
