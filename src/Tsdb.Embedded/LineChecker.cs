using System.Buffers;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage.Duplicates;

namespace Tsdb.Embedded;

/// <summary>Finds out what would become of lines, by the parser and the comparison of a write. It changes nothing. Not thread-safe.</summary>
internal sealed class LineChecker(OpenDatabase open)
{
    private const int MaxLabelBytes = 16 << 20;

    private (LineSession Session, Series Series)? _parser; // kept, since the parts of a file have the same series

    /// <summary>Returns the report of a write, without samples, and the outcome of its comparison.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The stored rows cannot be read now.</exception>
    public (WriteReport Report, RowOutcome Outcome) Check(ReadOnlySpan<byte> lines, LineProtocolRequest request)
    {
        (LineSession session, Series series) = (_parser = _parser is { Series.SizeBytes: < MaxLabelBytes } ? _parser : CreateParser()).Value;
        var target = new LineProtocolTarget(series, series, open.Data.Schema, open.Options.Relabeling) { Scope = open.Data.Scope, IsDry = true };
        session.Begin(request with { TakesPoliciesFromComments = false }, target); // such a comment would declare its policy
        session.Finish(lines);
        WriteReport report = session.Report() with { WrittenSamples = 0, WrittenStrings = 0, Databases = [] };
        session.End();
        return (report, session.Batch.Outcome);
    }

    private (LineSession, Series) CreateParser()
    {
        var series = new Series(open.Data.Appender, new ValueSources(open.Data.Series, open.Data.TypedSeries));
        var cache = new SeriesKeyCache(new CacheGenerations<CacheGeneration>(series, MaxLabelBytes));
        return (new LineSession(series, open.Options.LineProtocol, cache, open.Options.Relabeling), series);
    }

    // Its handles are positions in a list of labels, so that the engine gets no series.
    private sealed class Series(IAppender engine, ValueSources stored) : IAppender
    {
        private readonly ArrayBufferWriter<byte> _labels = new();
        private readonly List<Range> _positions = [];

        public int SizeBytes => _labels.WrittenCount;

        public TenantId Tenant => engine.Tenant;

        public int ShardCount => 1;

        public long OldestAcceptedTimestampNs => engine.OldestAcceptedTimestampNs;

        public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels)
        {
            _positions.Add(SizeBytes..(SizeBytes + canonicalLabels.Length));
            _labels.Write(canonicalLabels);
            return new SeriesHandle(0, new SeriesRef((uint)_positions.Count - 1));
        }

        public void Append(WriteBatch batch) => batch.ClearSamples();

        public void AppendRows(RowBatch rows, WriteBatch batch) =>
            batch.Outcome.Add(RowComparison.Of(rows, series => _labels.WrittenSpan[_positions[(int)series.Series.Value]], stored).Outcome);

        public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) => ValueTask.CompletedTask;
    }
}
