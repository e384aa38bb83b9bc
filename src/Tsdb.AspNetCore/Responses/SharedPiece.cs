using System.Runtime.ExceptionServices;
using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.AspNetCore.Responses;

/// <summary>A batch of serialized series, written by one thread and sent by another. See <see cref="SharedWriting"/>.</summary>
internal sealed class SharedPiece
{
    private volatile int _index = -1;
    private volatile bool _isWritten;

    public int Index => _index;

    /// <summary>The serialized text; null until first use.</summary>
    public PooledBytes? Text { get; private set; }

    /// <summary>The exception thrown while writing, if any.</summary>
    public ExceptionDispatchInfo? Failure { get; set; }

    /// <summary>Returns true if this holds the given piece and writing has completed or failed.</summary>
    public bool Has(int index) => _index == index && _isWritten;

    /// <summary>Marks writing as completed or failed.</summary>
    public void End() => _isWritten = true;

    /// <summary>Starts a new piece. The previous one must have been sent.</summary>
    public void Begin(int index)
    {
        _isWritten = false; // before the index changes, so that a waiter does not see the new piece as complete
        _index = index;
        Text ??= new PooledBytes(128 << 10);
        Text.SetLength(0);
    }
}
