using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Samples;

/// <summary>One series of a range vector: its samples and each step's window. The consumer owns it and the producer refills it.</summary>
internal sealed class RangeSeries : IDisposable
{
    /// <summary>The number of window samples between cancellation checks.</summary>
    public const int SamplesBetweenChecks = 1 << 16;

    /// <summary>The number of windows per sample at which sliding evaluation is faster for most functions.</summary>
    public const int MinOverlaps = 4;

    private const int FunctionBytesPerWindow = (2 * sizeof(int)) + (7 * sizeof(double)); // the per-sample state of rate; no function needs more
    private const int BytesPerWindow = WindowBounds.BytesPerWindow + FunctionBytesPerWindow;
    private readonly QueryContext _context;
    private readonly WindowGrid _windows;
    private long _boundsBytes;
    private long _visited; // samples since the last cancellation check

    /// <summary>Creates an instance for the windows of a grid.</summary>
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

    /// <summary>True if the metric name is dropped at the end of the query.</summary>
    public bool DropsName { get; set; }

    /// <summary>The float samples of all windows.</summary>
    public SampleBuffer Samples { get; }

    /// <summary>Each step's window over the floats.</summary>
    public WindowBounds Bounds { get; }

    /// <summary>The histogram samples of all windows.</summary>
    public HistogramBuffer Histograms { get; }

    /// <summary>Each step's window over the histograms; null before the first series that has any.</summary>
    public WindowBounds? HistogramBounds { get; private set; }

    /// <summary>True when there are samples of either kind.</summary>
    public bool HasSamples => Samples.Count + Histograms.Count > 0;

    /// <summary>True if windows overlap enough for sliding evaluation to be faster.</summary>
    public bool HasOverlaps => Overlaps(MinOverlaps);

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

    /// <summary>Returns true if the average sample is in at least this many windows.</summary>
    public bool Overlaps(int windows) => Bounds.SampleCount >= (long)Samples.Count * windows;

    /// <summary>Checks for cancellation periodically. Called for windows that are read in full, because heavy overlap can make one series take hours.</summary>
    /// <exception cref="OperationCanceledException">The query was canceled or timed out.</exception>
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
