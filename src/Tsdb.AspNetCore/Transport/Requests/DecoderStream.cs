using Tsdb.Model.Files;
using ZstdSharp;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Wraps a decompression stream and converts its errors to 400 responses. Owns the stream. Read-only.</summary>
internal sealed class DecoderStream(Stream decoder, string encoding) : SequentialStream
{
    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            return await decoder.ReadAsync(buffer, cancellationToken);
        }
        catch (Exception error) when (error is InvalidDataException or ZstdException or EndOfStreamException)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"The {encoding} body is corrupt: {error.Message.TrimEnd('.')}. Nothing was written.");
        }
    }

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await decoder.DisposeAsync();
        await base.DisposeAsync();
    }
}
