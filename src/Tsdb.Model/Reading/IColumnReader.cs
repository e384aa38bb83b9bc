namespace Tsdb.Model.Reading;

/// <summary>
/// Reads the samples of one series in time order, column run by column run: <c>while (reader.MoveNext()) reader.Read(timestamps, values)</c>.
/// </summary>
/// <remarks>
/// Timestamps are strictly ascending, deduplicated (the last write wins) and within the selection's range. Runs with the same nonzero
/// <see cref="ColumnRun.TimestampColumnId"/> have equal timestamps, so window bounds can be shared between series. Not thread-safe.
/// </remarks>
internal interface IColumnReader
{
    /// <summary>Advances to the next run; returns false at the end.</summary>
    bool MoveNext();

    /// <summary>Describes the current run. Its count is exact.</summary>
    ref readonly ColumnRun Current { get; }

    /// <summary>
    /// Decodes the current run of <see cref="Samples.SampleKind.Float"/> samples into the caller's spans, each at least the run's count long.
    /// </summary>
    /// <param name="timestampsNs">Receives the timestamps.</param>
    /// <param name="values">Receives the values.</param>
    /// <param name="hasTimestamps">
    /// True to skip decoding timestamps because the first span already holds them, from a run with the same <see cref="ColumnRun.TimestampColumnId"/>.
    /// </param>
    /// <exception cref="Errors.CorruptionException">The stored data is corrupt.</exception>
    void Read(Span<long> timestampsNs, Span<double> values, bool hasTimestamps = false);

    /// <summary>Decodes only the timestamps of the current run. Returns false, and does nothing, unless that is cheaper than <see cref="Read"/>.</summary>
    internal bool TryReadTimestamps(Span<long> timestampsNs) => false;
}
