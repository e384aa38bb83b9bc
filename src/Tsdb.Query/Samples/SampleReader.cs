using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Samples;

/// <summary>Opens a selection lazily and checks for cancellation between series.</summary>
internal sealed class SampleReader : IDisposable
{
    private readonly QueryContext _context;
    private readonly SeriesSelection _selection;
    private ISeriesCursor? _cursor;

    /// <summary>Prepares to read the matching series' samples in a range.</summary>
    public SampleReader(QueryContext context, IReadOnlyList<LabelMatcher> matchers, TimeRange range)
        : this(context, context.SelectionOf(matchers, range))
    {
    }

    /// <summary>Prepares to read a selection.</summary>
    public SampleReader(QueryContext context, SeriesSelection selection)
    {
        _context = context;
        _selection = selection;
    }

    /// <summary>The labels that consumers need; null for all.</summary>
    public LabelProjection? Projection { get; set; }

    /// <summary>Replaces <paramref name="destination"/> with the current series' labels, or at least those of the projection.</summary>
    /// <param name="destination">Receives the labels.</param>
    /// <param name="copiesAll">True to copy all labels, because histogram annotations include the metric name.</param>
    public void CopyLabels(LabelBuffer destination, bool copiesAll = false)
    {
        if (copiesAll || Projection?.KeptNames is not { } names)
        {
            destination.Set(_cursor!.Labels);
        }
        else if (names.Length == 0)
        {
            destination.Clear(); // avoids the source's lazy label lookup
        }
        else
        {
            destination.Set(_cursor!.LabelsWith(names));
        }
    }

    /// <summary>Advances to the next series and reads its samples. Returns false at the end.</summary>
    /// <param name="samples">Receives its floats.</param>
    /// <param name="histograms">Receives its histograms.</param>
    /// <param name="keepsStalenessMarkers">False to omit staleness markers, which range windows exclude.</param>
    public bool MoveNext(SampleBuffer samples, HistogramBuffer histograms, bool keepsStalenessMarkers)
    {
        _context.Budget.ThrowIfStopped();
        _cursor ??= _context.Source.Select(_selection, _context.CancellationToken);
        if (!_cursor.MoveNext())
        {
            return false;
        }

        _context.Statistics.SeriesRead++;
        samples.Load(_cursor.Columns, keepsStalenessMarkers, mayOmit: !_cursor.MayHaveHistograms);
        if (_cursor.MayHaveHistograms)
        {
            histograms.Load(_cursor.Histograms, samples, keepsStalenessMarkers);
        }
        else if (histograms.Count > 0)
        {
            histograms.Clear();
        }

        _context.ReportProgress();
        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => _cursor?.Dispose();
}
