using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Keeps a copy of a body while it is read, first in memory and then in a file, so that it can be read again. Not thread-safe.</summary>
/// <remarks>ASP.NET Core's FileBufferingReadStream creates its file in the temporary directory first, whichever directory it is given.</remarks>
internal sealed class RereadableBody : SequentialStream
{
    private const int MaxPooledBytes = 1 << 20;

    private readonly Stream _body;
    private readonly int _maxMemoryBytes;
    private readonly long _limitBytes;
    private readonly Func<string> _directory;
    private byte[]? _rented;
    private Stream _copy;
    private bool _isRewound;

    /// <summary>Wraps a body, which stays open.</summary>
    /// <param name="body">The body.</param>
    /// <param name="maxMemoryBytes">The length beyond which the copy moves to a file.</param>
    /// <param name="limitBytes">The length beyond which a read throws <see cref="IOException"/>.</param>
    /// <param name="directory">Returns the directory of the file.</param>
    public RereadableBody(Stream body, int maxMemoryBytes, long limitBytes, Func<string> directory)
    {
        (_body, _maxMemoryBytes, _limitBytes, _directory) = (body, maxMemoryBytes, limitBytes, directory);
        _rented = maxMemoryBytes <= MaxPooledBytes ? ArrayPool<byte>.Shared.Rent(maxMemoryBytes) : null;
        _copy = _rented is null ? new MemoryStream() : new MemoryStream(_rented);
        _copy.SetLength(0);
    }

    /// <summary>The bytes that were read from the body.</summary>
    public long ReceivedBytes { get; private set; }

    /// <summary>The most memory that the copy has used.</summary>
    public long MemoryBytes => Math.Min(ReceivedBytes, _maxMemoryBytes);

    /// <summary>Makes further reads return the copy, from its start.</summary>
    public void Rewind() => (_copy.Position, _isRewound) = (0, true);

    /// <inheritdoc/>
    /// <exception cref="UnavailableException">The file could not be written.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_isRewound)
        {
            return await _copy.ReadAsync(buffer, cancellationToken);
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
            _copy.Dispose();
            if (Interlocked.Exchange(ref _rented, null) is { } rented)
            {
                ArrayPool<byte>.Shared.Return(rented);
            }
        }

        base.Dispose(disposing);
    }

    private async ValueTask KeepAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        try
        {
            if (ReceivedBytes > _maxMemoryBytes && _copy is MemoryStream memory)
            {
                _copy = SpillDirectory.CreateFile(_directory());
                memory.Position = 0;
                await memory.CopyToAsync(_copy, cancellationToken);
            }

            await _copy.WriteAsync(bytes, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw SpillDirectory.Unavailable("that file could not be written");
        }
    }
}
