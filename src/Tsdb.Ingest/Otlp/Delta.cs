namespace Tsdb.Ingest.Otlp;

/// <summary>The contribution of a delta data point to one series.</summary>
/// <typeparam name="T">The type of the series' samples.</typeparam>
/// <param name="StartMs">The start of its interval; 0 if unknown.</param>
/// <param name="TimeMs">The end of its interval.</param>
/// <param name="Fingerprint">Hash of the point's stream, interval and values: a retry has the same one.</param>
/// <param name="Value">The delta's value.</param>
internal readonly record struct Delta<T>(long StartMs, long TimeMs, ulong Fingerprint, T Value);
