namespace Tsdb.Ingest;

/// <summary>A string-valued field. Such fields are skipped, because samples are numeric.</summary>
/// <param name="Measurement">The measurement it belongs to, as written.</param>
/// <param name="Field">Its key, as written.</param>
public sealed record StringField(string Measurement, string Field);
