using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.Server.Clustering.Forwarding;

/// <summary>Reads a client's body, and copies what is consumed to a <see cref="ReplayBuffer"/> for another attempt. Not thread-safe.</summary>
/// <param name="source">The body; never completed here.</param>
/// <param name="replay">An empty buffer.</param>
/// <param name="memory">The request's memory account.</param>
/// <param name="time">The clock.</param>
internal sealed class ReplayableBody(PipeReader source, ReplayBuffer replay, RequestMemory memory, TimeProvider time) : PipeReader, IRequestBodyPipeFeature
{
    private const int PartBytes = 128 << 10;
    private const long ReadAheadBytes = 1 << 20; // the connection's buffer size

    private ReadOnlySequence<byte>? _open; // the buffer of the read that has not been advanced yet
    private long _lastReadAt = time.GetTimestamp(); // long.MaxValue during a read

    /// <inheritdoc/>
    public PipeReader Reader => this;

    /// <summary>True while <see cref="ReadFromStartAsync"/> can return the whole body.</summary>
    public bool CanReplay => replay.IsComplete;

    /// <summary>The last timestamp at which the client was read from or waited for. Any thread may read it.</summary>
    public long LastReadAt => Math.Min(Volatile.Read(ref _lastReadAt), time.GetTimestamp());

    /// <summary>Ends a read that a failed attempt left open.</summary>
    public void EndAttempt()
    {
        if (_open is { } open)
        {
            AdvanceTo(open.Start);
        }
    }

    /// <summary>Returns the bytes already consumed, and then the rest as it arrives. Each part is valid until the next is read.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadFromStartAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        foreach (ReadOnlyMemory<byte> segment in replay.Segments)
        {
            yield return segment;
        }

        var metered = new MeteredReader(this, memory, ReadAheadBytes);
        using var part = new PooledBytes(capacity: 1);
        try
        {
            bool isLast;
            do
            {
                ReadResult read = await metered.ReadAsync(cancellationToken);
                ReadOnlySequence<byte> bytes = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, PartBytes));
                isLast = read.IsCompleted && bytes.Length == read.Buffer.Length;
                bytes.CopyTo(part.SetLength((int)bytes.Length));
                AdvanceTo(bytes.End);
                if (part.Length > 0)
                {
                    yield return part.Memory;
                }
            }
            while (!isLast);
        }
        finally
        {
            metered.Release();
        }
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            // Kestrel's body is unreadable after a token cancels a read, but not after CancelPendingRead.
            cancellationToken.ThrowIfCancellationRequested();
            Volatile.Write(ref _lastReadAt, long.MaxValue);
            ValueTask<ReadResult> reading = source.ReadAsync(CancellationToken.None);
            await using CancellationTokenRegistration cancellation = reading.IsCompleted ? default : cancellationToken.Register(source.CancelPendingRead);
            ReadResult read = await reading;
            Volatile.Write(ref _lastReadAt, time.GetTimestamp());
            if (!read.IsCanceled)
            {
                _open = read.Buffer;
                return read;
            }

            source.AdvanceTo(read.Buffer.Start);
        }
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        bool isRead = source.TryRead(out result);
        _open = isRead ? result.Buffer : _open;
        return isRead;
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        Record(consumed);
        source.AdvanceTo(consumed, examined);
    }

    /// <inheritdoc/>
    public override void CancelPendingRead() => source.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => EndAttempt();

    private void Record(SequencePosition end)
    {
        if (_open is { IsEmpty: false } open)
        {
            replay.Append(open.Slice(0, end));
        }

        _open = null;
    }
}
