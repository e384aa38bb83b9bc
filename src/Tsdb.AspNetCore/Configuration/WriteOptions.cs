using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Writing;

namespace Tsdb.AspNetCore.Configuration;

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
    /// <summary>The maximum OTLP request, decompressed.</summary>
    public long MaxOtlpBytes { get; init; }

    /// <inheritdoc cref="QueryOptions.Read"/>
    public static WriteOptions Read(ISettingReader reader, TimeSeriesDatabaseOptions database) => new(
        database.Durability,
        reader.Get(WriteSettings.AllowWeakerDurability),
        reader.Get(WriteSettings.MaxLineProtocolBytes),
        reader.Get(WriteSettings.MaxRemoteWriteBytes),
        database.LineProtocol,
        reader.Get(WriteSettings.DetectPrecision),
        database.AddDatabaseLabel)
    {
        MaxOtlpBytes = reader.Get(WriteSettings.MaxOtlpBytes),
    };
}
