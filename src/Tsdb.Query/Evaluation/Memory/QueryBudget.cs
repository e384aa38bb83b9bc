using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Query.Errors;

namespace Tsdb.Query.Evaluation.Memory;

/// <summary>
/// Enforces one query's resource limits and cancellation, so that an oversized query fails without crashing the process. Thread-safe. Dispose it to release all
/// of the query's memory.
/// </summary>
internal sealed class QueryBudget : IMemoryAccount, IDisposable
{
    private readonly long _maxSamples;
    private readonly MemoryAccount _memory;
    private readonly CancellationToken _stop;
    private readonly Action<CancellationToken>? _throttle;
    private readonly Lock _gate = new(); // guards the sample counts and _memory
    private long _samples;

    /// <summary>Creates an empty budget.</summary>
    /// <param name="maxSamples">The maximum number of samples held at a time.</param>
    /// <param name="memory">The query's share of memory. Owned.</param>
    /// <param name="stop">Signaled when the caller cancels or the query times out.</param>
    /// <param name="throttle"><see cref="QueryParameters.GiveWay"/>.</param>
    public QueryBudget(long maxSamples, MemoryAccount memory, CancellationToken stop, Action<CancellationToken>? throttle = null)
    {
        _maxSamples = maxSamples;
        _memory = memory;
        _stop = stop;
        _throttle = throttle;
    }

    /// <summary>Samples held now.</summary>
    public long HeldSamples => Volatile.Read(ref _samples);

    /// <summary>Bytes held now.</summary>
    public long HeldBytes => _memory.HeldBytes;

    /// <summary>The most bytes that it could hold if it were alone.</summary>
    public long MaxBytes => _memory.MaxBytes;

    public long PeakBytes => _memory.PeakBytes;

    public long PeakSamples { get; private set; }

    /// <summary>Returns true if a charge is at most 1/16 of what the limits leave, as required of optional buffers.</summary>
    public bool CanSpare(long samples, long bytes) => samples <= (_maxSamples - HeldSamples) / 16 && bytes <= (_memory.MaxBytes - HeldBytes) / 16;

    /// <summary>Charges memory before it is allocated.</summary>
    /// <exception cref="LimitExceededException">The per-query limit would be exceeded.</exception>
    /// <exception cref="UnavailableException">The limit shared by all queries would be exceeded.</exception>
    /// <exception cref="OperationCanceledException">The query was canceled or timed out.</exception>
    public void Take(long samples, long bytes)
    {
        ThrowIfStopped();
        lock (_gate)
        {
            if (samples > _maxSamples - _samples)
            {
                throw new LimitExceededException(
                    $"query processing would load too many samples into memory in query execution: {_samples + samples} samples",
                    _maxSamples, LimitNames.MaxSamplesPerQuery);
            }

            _memory.Take(bytes);
            _samples += samples;
            PeakSamples = Math.Max(PeakSamples, _samples);
        }
    }

    /// <inheritdoc/>
    public void Take(long bytes) => Take(0, bytes);

    /// <summary>Releases charged memory.</summary>
    public void Give(long samples, long bytes)
    {
        lock (_gate)
        {
            _samples -= samples;
            _memory.Give(bytes);
        }
    }

    /// <inheritdoc/>
    public void Give(long bytes) => Give(0, bytes);

    /// <summary>Applies throttling and checks for cancellation. Called between series, and periodically in long loops that do not allocate.</summary>
    /// <exception cref="OperationCanceledException">The query was canceled or timed out.</exception>
    public void ThrowIfStopped()
    {
        _throttle?.Invoke(_stop);
        _stop.ThrowIfCancellationRequested();
    }

    /// <inheritdoc/>
    public void Dispose() => _memory.Dispose();
}
