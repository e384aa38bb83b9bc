using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Keeps a copy of a body while it is read, first in memory and then in a file, so that it can be read again. Not thread-safe.</summary>
/// <remarks>ASP.NET Core's FileBufferingReadStream creates its file in the temporary directory first, whichever directory it is given.</remarks>
internal sealed class RereadableBody : SequentialStream
{
    private readonly Stream _body;
    private readonly int _maxMemoryBytes;
    private readonly long _limitBytes;
    private readonly Func<string> _directory;
    private readonly PooledBytes _start = new(capacity: 1); // the copy, until it moves to a file
    private Stream? _file;
    private ReadOnlyMemory<byte> _unread; // of a rewound copy in memory
    private bool _isRewound;

    /// <summary>Wraps a body, which stays open.</summary>
    /// <param name="body">The body.</param>
    /// <param name="maxMemoryBytes">The length beyond which the copy moves to a file.</param>
    /// <param name="limitBytes">The length beyond which a read throws <see cref="IOException"/>.</param>
    /// <param name="directory">Returns the directory of the file.</param>
    public RereadableBody(Stream body, int maxMemoryBytes, long limitBytes, Func<string> directory) =>
        (_body, _maxMemoryBytes, _limitBytes, _directory) = (body, maxMemoryBytes, limitBytes, directory);

    /// <summary>The bytes that were read from the body.</summary>
    public long ReceivedBytes { get; private set; }

    /// <summary>The most memory that the copy has used.</summary>
    public long MemoryBytes => Math.Min(ReceivedBytes, _maxMemoryBytes);

    /// <summary>Makes further reads return the copy, from its start.</summary>
    public void Rewind()
    {
        (_unread, _isRewound) = (_start.Memory, true);
        _file?.Position = 0;
    }

    /// <inheritdoc/>
    /// <exception cref="UnavailableException">The file could not be written.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_isRewound)
        {
            return _file is null ? ReadKept(buffer.Span) : await _file.ReadAsync(buffer, cancellationToken);
        }

        int count = await _body.ReadAsync(buffer, cancellationToken);
        ReceivedBytes += count;
        if (ReceivedBytes > _limitBytes)
        {
            throw new IOException($"The body is longer than {_limitBytes} bytes.");
        }

        await KeepAsync(buffer[..count], cancellationToken);
        return count;
    }

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _file?.Dispose();
            _start.Dispose();
        }

        base.Dispose(disposing);
    }

    private int ReadKept(Span<byte> buffer)
    {
        int count = Math.Min(buffer.Length, _unread.Length);
        _unread.Span[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    private async ValueTask KeepAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        if (ReceivedBytes <= _maxMemoryBytes)
        {
            _start.Append(new ReadOnlySequence<byte>(bytes));
            return;
        }

        try
        {
            if (_file is null)
            {
                _file = SpillDirectory.CreateFile(_directory());
                await _file.WriteAsync(_start.Memory, cancellationToken);
                _start.Dispose();
            }

            await _file.WriteAsync(bytes, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw SpillDirectory.Unavailable("that file could not be written");
        }
    }
}
