using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests.Fakes;

/// <summary>A source with rollups up to a given time, optionally simulating expired raw samples.</summary>
/// <param name="samples">All samples.</param>
/// <param name="lengthNs">The rollups' length.</param>
/// <param name="untilNs">The end of the rolled-up period.</param>
/// <param name="areGone">Whether the raw samples have expired.</param>
internal sealed class RolledUpSource(InMemorySeriesSource samples, long lengthNs, long untilNs, bool areGone = false) : ISeriesSource, IRollupSource
{
    /// <summary>How often rollups were read.</summary>
    public int Uses { get; private set; }

    public IRollupSource Rollups => this;

    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken) => samples.Select(selection, cancellationToken);

    public IRollupCursor? Select(SeriesSelection selection, RollupWish wish, CancellationToken cancellationToken)
    {
        if (wish.EdgeNs % lengthNs != 0 && !areGone)
        {
            return null;
        }

        Uses++;
        SeriesSelection whole = areGone ? selection with { Range = TimeRange.All } : selection; // rollups are not cut where the query's time ends
        return new Cursor(
            samples.Select(whole, cancellationToken), areGone, timestampNs => timestampNs <= untilNs ? lengthNs : Math.Min(wish.EdgeNs, Rollup.MaxLengthNs));
    }

    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) => samples.LabelNames(selection, cancellationToken);

    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
        samples.LabelValues(labelName, selection, cancellationToken);

    private sealed class Cursor(ISeriesCursor series, bool areGone, Func<long, long> lengthOf) : IRollupCursor
    {
        private readonly List<Rollup> _rollups = [];

        public IReadOnlyList<TimeSpan> Resolutions => [TimeSpan.FromMinutes(1), TimeSpan.FromHours(1)];

        public ReadOnlySpan<byte> Labels => series.Labels;

        public ReadOnlySpan<Rollup> Rollups => System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_rollups);

        public bool MoveNext()
        {
            _rollups.Clear();
            if (!series.MoveNext())
            {
                return false;
            }

            while (series.Columns.MoveNext())
            {
                long[] timestampsNs = new long[series.Columns.Current.Count];
                double[] values = new double[timestampsNs.Length];
                series.Columns.Read(timestampsNs, values);
                foreach ((long timestampNs, double value) in timestampsNs.Zip(values))
                {
                    Add(timestampNs, value);
                }
            }

            return true;
        }

        public void Dispose() => series.Dispose();

        private void Add(long timestampNs, double value)
        {
            if (StalenessMarker.Is(value))
            {
                return;
            }

            Rollup last = _rollups.Count == 0 ? default : _rollups[^1];
            bool isSecondReset = last[RollupColumn.Resets] > 0 && value < last[RollupColumn.Last];
            long spanNs = lengthOf(timestampNs);
            long startNs = Rollup.StartOf(timestampNs, spanNs);
            bool follows = _rollups.Count > 0 && last.StartNs == startNs && last.LengthNs == spanNs && (areGone || !isSecondReset);
            Rollup rollup = follows ? last : new Rollup(startNs, spanNs);
            rollup.Add(timestampNs, value);
            if (follows)
            {
                _rollups[^1] = rollup;
            }
            else
            {
                _rollups.Add(rollup);
            }
        }
    }
}
