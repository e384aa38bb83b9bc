namespace Tsdb.Client.Writing;

/// <summary>A sample that waits to be sent. Its timestamp is final, so sending it again is idempotent.</summary>
internal readonly record struct BufferedSample(EncodedSeries Series, long TimestampNs, double Value);
