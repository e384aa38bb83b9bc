using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Samples;

/// <summary>One series of a range vector: its samples and each step's window over them. The consumer owns it and has it refilled.</summary>
internal sealed class RangeSeries : IDisposable
{
    /// <summary>After as many samples of windows, a function asks whether the query is to go on.</summary>
    public const int SamplesBetweenChecks = 1 << 16;

    /// <summary>In how many windows a sample has to be for most functions to be faster when they look at it only as it comes and goes.</summary>
    public const int FewestOverlaps = 4;

    private const int FunctionBytesPerWindow = (2 * sizeof(int)) + (7 * sizeof(double)); // as much as rate remembers; no function needs more
    private const int BytesPerWindow = WindowBounds.BytesPerWindow + FunctionBytesPerWindow;
    private readonly QueryContext _context;
    private readonly WindowGrid _windows;
    private long _boundsBytes;
    private long _visited; // samples since the query was last asked whether it is to go on

    /// <summary>Creates one for the windows of a grid.</summary>
    public RangeSeries(QueryContext context, WindowGrid windows)
    {
        _context = context;
        _windows = windows;
        _boundsBytes = (long)windows.Count * BytesPerWindow;
        context.Budget.Take(0, _boundsBytes);
        Samples = new SampleBuffer(context);
        Histograms = new HistogramBuffer(context);
        Bounds = new WindowBounds(context.Budget, windows);
    }

    /// <summary>The canonical labels.</summary>
    public LabelBuffer Labels { get; } = new();

    /// <summary>True when the metric name goes away at the end of the query.</summary>
    public bool DropsName { get; set; }

    /// <summary>All floats some window holds.</summary>
    public SampleBuffer Samples { get; }

    /// <summary>Each step's window over the floats.</summary>
    public WindowBounds Bounds { get; }

    /// <summary>All histograms some window holds.</summary>
    public HistogramBuffer Histograms { get; }

    /// <summary>Each step's window over the histograms; null before the first series that has any.</summary>
    public WindowBounds? HistogramBounds { get; private set; }

    /// <summary>True when there are samples of either kind.</summary>
    public bool HasSamples => Samples.Count + Histograms.Count > 0;

    /// <summary>True when windows overlap so much that it pays not to read each as a whole.</summary>
    public bool HasOverlaps => Overlaps(FewestOverlaps);

    /// <summary>The query's budget.</summary>
    public QueryBudget Budget => _context.Budget;

    /// <summary>Finds each step's window over the samples.</summary>
    public void FindWindows()
    {
        Bounds.Update(Samples);
        if (Histograms.Count > 0)
        {
            if (HistogramBounds is null)
            {
                long bytes = (long)_windows.Count * WindowBounds.BytesPerWindow;
                _context.Budget.Take(0, bytes);
                _boundsBytes += bytes;
                HistogramBounds = new WindowBounds(_context.Budget, _windows);
            }

            HistogramBounds.Update(TimestampColumnKey.Unknown, Histograms.TimestampsNs);
        }
    }

    /// <summary>Says whether the samples are in so many windows each, on average.</summary>
    public bool Overlaps(int windows) => Bounds.SampleCount >= (long)Samples.Count * windows;

    /// <summary>
    /// Called for windows that are read as a whole: they may overlap as often as there are steps, so that one series can keep a function busy for hours.
    /// </summary>
    /// <exception cref="OperationCanceledException">The query must end.</exception>
    public void Visit(long samples)
    {
        _visited += samples;
        if (_visited > SamplesBetweenChecks)
        {
            Budget.ThrowIfStopped();
            _visited = 0;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Samples.Dispose();
        Histograms.Dispose();
        _context.Budget.Give(0, _boundsBytes);
    }
}
