using System.Buffers;
using System.IO.Pipelines;
using System.Numerics;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Bytes in a pooled array, which is returned on dispose. Not thread-safe.</summary>
internal sealed class PooledBytes : IBufferWriter<byte>, IDisposable
{
    private readonly RequestMemory? _memory;
    private byte[] _array;

    /// <summary>Rents an array.</summary>
    /// <param name="capacity">The initial capacity; it grows as needed.</param>
    /// <param name="memory">The account of the request whose body this is; null for other bytes.</param>
    public PooledBytes(int capacity, RequestMemory? memory = null)
    {
        _memory = memory;
        _array = Rent(capacity);
    }

    public int Length { get; private set; }

    /// <summary>The bytes; valid until dispose.</summary>
    public ReadOnlyMemory<byte> Memory => _array.AsMemory(0, Length);

    /// <summary>Reads a body, decoded or not, to its end, within the <see cref="RequestBudget"/>.</summary>
    /// <param name="context">The request.</param>
    /// <param name="body">The body; not completed.</param>
    /// <param name="maxBytes">The maximum length; less than 2 GiB.</param>
    /// <returns>The bytes, owned by the caller; null if the body is too long.</returns>
    /// <inheritdoc cref="RequestMemory.Reserve" path="/exception"/>
    public static async Task<PooledBytes?> ReadAsync(HttpContext context, PipeReader body, long maxBytes)
    {
        var bytes = new PooledBytes(capacity: 1, RequestMemory.Of(context)); // the declared length may never arrive
        try
        {
            ReadResult result;
            do
            {
                result = await body.ReadAsync(context.RequestAborted);
                try
                {
                    if (bytes.Length + result.Buffer.Length > maxBytes)
                    {
                        bytes.Dispose();
                        return null;
                    }

                    bytes.Append(result.Buffer);
                }
                finally
                {
                    body.AdvanceTo(result.Buffer.End);
                }
            }
            while (!result.IsCompleted);

            return bytes;
        }
        catch
        {
            bytes.Dispose();
            throw;
        }
    }

    /// <summary>Sets the length and returns the bytes for writing. Their content is undefined.</summary>
    public Span<byte> SetLength(int length)
    {
        Reserve(length);
        Length = length;
        return _array.AsSpan(0, length);
    }

    /// <summary>Adds bytes at the end.</summary>
    public void Append(in ReadOnlySequence<byte> bytes)
    {
        int length = Length;
        Reserve(length + (int)bytes.Length);
        bytes.CopyTo(_array.AsSpan(length));
        Length = length + (int)bytes.Length;
    }

    /// <inheritdoc/>
    public void Advance(int count) => Length += count;

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(Length + Math.Max(1, sizeHint));
        return _array.AsMemory(Length);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_array.Length > 0)
        {
            Return(_array);
            _array = [];
            Length = 0;
        }
    }

    private void Reserve(int length)
    {
        if (length <= _array.Length)
        {
            return;
        }

        byte[] larger = Rent((int)Math.Min(BitOperations.RoundUpToPowerOf2((uint)length), Array.MaxLength));
        _array.AsSpan(0, Length).CopyTo(larger);
        Return(_array);
        _array = larger;
    }

    private byte[] Rent(int length) => _memory?.Rent(Math.Max(1, length)) ?? ArrayPool<byte>.Shared.Rent(length);

    private void Return(byte[] array)
    {
        if (_memory is null)
        {
            ArrayPool<byte>.Shared.Return(array);
        }
        else
        {
            _memory.Return(array);
        }
    }
}
