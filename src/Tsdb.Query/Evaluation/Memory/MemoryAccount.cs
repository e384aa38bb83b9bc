using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Query.Errors;

namespace Tsdb.Query;

/// <summary>What one reader holds of the <see cref="QueryMemory"/>. Taken from and given to by one thread at a time; others may look at it.</summary>
public sealed class MemoryAccount : IMemoryAccount, IDisposable
{
    // Readers take a little very often: the shared account is asked for this much at a time.
    private const long GrantBytes = 256 << 10;

    private readonly QueryMemory _memory;
    private readonly long _maxBytes;
    private long _grantedBytes; // of the shared account; never less than what is held
    private long _heldBytes;

    internal MemoryAccount(QueryMemory memory, long maxBytes)
    {
        _memory = memory;
        _maxBytes = maxBytes;
    }

    /// <summary>Gives back what a reader that was never disposed holds.</summary>
    ~MemoryAccount() => _memory.Give(_grantedBytes);

    /// <summary>Bytes held now.</summary>
    public long HeldBytes => Volatile.Read(ref _heldBytes);

    /// <summary>Most bytes held at one time.</summary>
    public long PeakBytes { get; private set; }

    /// <inheritdoc/>
    public void Take(long bytes)
    {
        long held = _heldBytes + bytes;
        if (held > _maxBytes || held < 0)
        {
            throw new LimitExceededException(
                $"The query would hold {(ulong)held} bytes of memory", _maxBytes, LimitNames.MaxBytesPerQuery);
        }

        if (held > _memory.MaxBytes)
        {
            throw new LimitExceededException(
                $"The query alone would hold {held} bytes of memory", _memory.MaxBytes, _memory.Setting);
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
            // Some is kept: what was given back is mostly taken again at once.
            _grantedBytes -= spare - GrantBytes;
            _memory.Give(spare - GrantBytes);
        }
    }

    /// <summary>Gives back everything. Nothing may be taken or given afterwards.</summary>
    public void Dispose()
    {
        _memory.Give(_grantedBytes);
        _grantedBytes = 0;
        Volatile.Write(ref _heldBytes, 0);
        GC.SuppressFinalize(this);
    }

    private void Grow(long bytes)
    {
        long wanted = Math.Max(bytes, GrantBytes);
        if (!_memory.TryTake(wanted, out _))
        {
            wanted = bytes;
            if (!_memory.TryTake(wanted, out QueryMemory full))
            {
                throw new UnavailableException(
                    $"All queries together hold {full.HeldBytes} bytes of memory, this one {_heldBytes} of them, and {bytes} more would be " +
                    $"more than the limit of {full.MaxBytes} (setting {full.Setting}).",
                    TimeSpan.FromSeconds(1));
            }
        }

        _grantedBytes += wanted;
    }
}
