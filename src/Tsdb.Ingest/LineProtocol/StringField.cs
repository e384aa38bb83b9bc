namespace Tsdb.Ingest;

/// <summary>A string field that was skipped; see <see cref="LineProtocol.LineProtocolOptions.StoreStrings"/>.</summary>
/// <param name="Measurement">The measurement it belongs to, as written.</param>
/// <param name="Field">Its key, as written.</param>
internal sealed record StringField(string Measurement, string Field);
