using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Query.Errors;

namespace Tsdb.Query;

/// <summary>One reader's share of the <see cref="QueryMemory"/>. Only one thread at a time may charge or release; any thread may read it.</summary>
internal sealed class MemoryAccount : IMemoryAccount, IDisposable
{
    // Readers make many small charges, so reserve from the shared account in units of this size.
    private const long GrantBytes = 256 << 10;

    private readonly QueryMemory _memory;
    private readonly long _maxBytes;
    private long _grantedBytes; // reserved from the shared account; at least _heldBytes
    private long _heldBytes;

    internal MemoryAccount(QueryMemory memory, long maxBytes)
    {
        _memory = memory;
        _maxBytes = maxBytes;
    }

    /// <summary>Releases the memory of an account that was never disposed.</summary>
    ~MemoryAccount() => _memory.Release(_grantedBytes);

    /// <summary>Bytes held now.</summary>
    public long HeldBytes => Volatile.Read(ref _heldBytes);

    /// <summary>The peak number of bytes held.</summary>
    public long PeakBytes { get; private set; }

    /// <summary>The most bytes that this reader could hold if it were alone.</summary>
    internal long MaxBytes => Math.Min(_maxBytes, _memory.MaxBytes);

    /// <inheritdoc/>
    public void Take(long bytes)
    {
        long held = _heldBytes + bytes;
        if (held > _maxBytes || held < 0)
        {
            throw new LimitExceededException(
                $"The query would use {(ulong)held} bytes of memory", _maxBytes, LimitNames.MaxBytesPerQuery);
        }

        if (held > _memory.MaxBytes)
        {
            throw new LimitExceededException(
                $"The query alone would use {held} bytes of memory", _memory.MaxBytes, _memory.Setting);
        }

        if (held > _grantedBytes)
        {
            Grow(held - _grantedBytes);
        }

        Volatile.Write(ref _heldBytes, held);
        PeakBytes = Math.Max(PeakBytes, held);
    }

    /// <inheritdoc/>
    public void Give(long bytes)
    {
        Volatile.Write(ref _heldBytes, _heldBytes - bytes);
        long spare = _grantedBytes - _heldBytes;
        if (spare > 4 * GrantBytes)
        {
            // Keep some in reserve: released memory is usually charged again immediately.
            _grantedBytes -= spare - GrantBytes;
            _memory.Release(spare - GrantBytes);
        }
    }

    /// <summary>Releases all memory. The account must not be used afterward.</summary>
    public void Dispose()
    {
        _memory.Release(_grantedBytes);
        _grantedBytes = 0;
        Volatile.Write(ref _heldBytes, 0);
        GC.SuppressFinalize(this);
    }

    private void Grow(long bytes)
    {
        long wanted = Math.Max(bytes, GrantBytes);
        if (!_memory.TryCharge(wanted, out _))
        {
            wanted = bytes;
            if (!_memory.TryCharge(wanted, _grantedBytes + wanted, out QueryMemory full))
            {
                throw new UnavailableException(
                    $"Running queries use {full.HeldBytes} bytes of memory ({_heldBytes} for this query); allocating {bytes} more would " +
                    $"exceed {(full == _memory ? "" : "the available share of ")}the limit of {full.MaxBytes} (setting {full.Setting}).",
                    TimeSpan.FromSeconds(1));
            }
        }

        _grantedBytes += wanted;
    }
}
