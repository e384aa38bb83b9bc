using System.Runtime.InteropServices;
using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Histograms;

/// <summary>
/// Collects the histograms of a vector. Classic histograms (series that differ only in <c>le</c>) are stored per bucket; for native histograms only the results
/// are stored. Not thread-safe. Disposing it disposes the input.
/// </summary>
internal sealed class GatheredHistograms : IDisposable
{
    private const int BytesPerHistogram = 512;
    private const int BytesPerBucket = 64; // without its values

    private static readonly LabelProjection HistogramLabels = LabelProjection.Without([LabelNames.BucketUpperBound]);

    private readonly VectorOperator _input;
    private readonly string _position;
    private readonly LabelTable<Histogram> _histograms;
    private readonly HeldColumns _counts;
    private readonly LabelBuffer _key = new();
    private bool _isGathered;
    private Bucket[] _buckets = [];

    /// <summary>Creates an empty collection.</summary>
    /// <param name="context">The query.</param>
    /// <param name="input">The vector. Owned.</param>
    /// <param name="position">The vector's position in the query, for annotations.</param>
    public GatheredHistograms(QueryContext context, VectorOperator input, string position)
    {
        Context = context;
        _input = input;
        _position = position;
        _histograms = new LabelTable<Histogram>(context.Budget, BytesPerHistogram);
        _counts = new HeldColumns(context.Columns);
    }

    /// <summary>Computes the results of a series' native histograms, one column per result.</summary>
    public delegate void NativeFunction(EvaluatedSeries series, SeriesColumn[] results);

    public QueryContext Context { get; }

    /// <summary>The steps of every histogram.</summary>
    public StepGrid Grid => _input.Grid;

    /// <summary>The number of histograms collected.</summary>
    public int Count => _histograms.Count;

    /// <summary>Reads the whole vector on the first call.</summary>
    /// <param name="scratch">A series to read into.</param>
    /// <param name="results">The number of results per native histogram.</param>
    /// <param name="evaluate">Computes those results.</param>
    public void Gather(EvaluatedSeries scratch, int results, NativeFunction evaluate)
    {
        if (_isGathered)
        {
            return;
        }

        _isGathered = true;
        while (_input.MoveNext(scratch))
        {
            if (scratch.Column.Histograms is not null)
            {
                AddNative(scratch, results, evaluate);
                scratch.Column.RemoveHistograms();
            }

            if (!scratch.Column.Presence.IsEmpty)
            {
                AddBucket(scratch);
            }
        }
    }

    /// <summary>The labels of a histogram, without <c>le</c>.</summary>
    public ReadOnlySpan<byte> LabelsAt(int index) => _histograms.LabelsAt(index);

    /// <summary>The steps outside which a histogram has no classic buckets.</summary>
    public StepRange StepsAt(int index) => _histograms.ValueAt(index).Steps;

    /// <summary>The buckets a classic histogram has at a step, in no order; valid until the next call.</summary>
    public Span<Bucket> BucketsAt(int index, int step)
    {
        List<BucketColumn> columns = _histograms.ValueAt(index).Buckets;
        if (_buckets.Length < columns.Count)
        {
            _buckets = new Bucket[columns.Count];
        }

        int count = 0;
        foreach (ref readonly BucketColumn column in CollectionsMarshal.AsSpan(columns))
        {
            if (column.Counts.Presence[step])
            {
                _buckets[count++] = new Bucket(column.UpperBound, column.Counts.ValueAt(step));
            }
        }

        return _buckets.AsSpan(0, count);
    }

    /// <summary>Merges native histogram results into the classic results. A step that has both gets no value.</summary>
    /// <param name="index">The histogram.</param>
    /// <param name="result">The result index.</param>
    /// <param name="column">Holds the classic results on entry.</param>
    public void AddNativeTo(int index, int result, SeriesColumn column)
    {
        if (_histograms.ValueAt(index).Native is not { } native)
        {
            return;
        }

        PresenceBitmap presence = native[result].Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            if (BucketsAt(index, step).IsEmpty)
            {
                column.Set(step, native[result].Values[step]);
            }
            else
            {
                column.Presence.Unset(step);
                Context.Annotations.Warn(
                    $"vector contains a mix of classic and native histograms{HistogramNotes.ForMetric(LabelsAt(index))}", _position);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _input.Dispose();
        _counts.Dispose();
        for (int i = 0; i < _histograms.Count; i++)
        {
            Array.ForEach(_histograms.ValueAt(i).Native ?? [], Context.Columns.Return);
        }
    }

    private void AddNative(EvaluatedSeries series, int results, NativeFunction evaluate)
    {
        var columns = new SeriesColumn[results];
        for (int i = 0; i < results; i++)
        {
            columns[i] = Context.Columns.Rent(Grid.Count);
        }

        evaluate(series, columns);
        Histogram histogram = HistogramOf(series);
        if (histogram.Native is not { } native)
        {
            histogram.Native = columns;
            return;
        }

        for (int i = 0; i < results; i++)
        {
            SeriesConflict.ThrowIfOverlapping(native[i].Presence, columns[i].Presence);
            native[i].Overlay(columns[i]);
            Context.Columns.Return(columns[i]);
        }
    }

    private void AddBucket(EvaluatedSeries series)
    {
        ReadOnlySpan<byte> labels = series.Labels.Span;
        ReadOnlySpan<byte> le = CanonicalLabels.ValueOf(labels, "le"u8);
        if (!BucketBound.TryParse(le, out double bound))
        {
            Context.Annotations.Warn(
                $"bucket label \"le\" is missing or has a malformed value of \"{Encoding.UTF8.GetString(le)}\"{HistogramNotes.ForMetric(labels)}", _position);
            return;
        }

        Histogram histogram = HistogramOf(series);
        KeptColumn counts = _counts.Add(series.Column, BytesPerBucket);
        histogram.Buckets.Add(new BucketColumn(bound, counts));
        histogram.Steps = histogram.Steps.Union(counts.Extent);
    }

    private Histogram HistogramOf(EvaluatedSeries series)
    {
        HistogramLabels.Project(series.Labels.Span, _key);
        if (!_histograms.TryGet(_key.Span, out Histogram? histogram))
        {
            histogram = new Histogram();
            _histograms.Add(_key.Span, histogram);
        }

        return histogram;
    }

    private sealed class Histogram
    {
        public List<BucketColumn> Buckets { get; } = [];

        public StepRange Steps { get; set; } // of the buckets

        public SeriesColumn[]? Native { get; set; } // null while it has only buckets
    }
}
