using System.Buffers;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>The arguments of a function in one row at a time, and a buffer for its text that is charged to the budget.</summary>
internal sealed class ArgumentRow(ColumnVector[] arguments, ColumnBuffer result, StatementContext context) : IBufferWriter<byte>, IDisposable
{
    private const int SearchStep = 1 << 28; // the most bytes that a search compares before it can be canceled

    private readonly BatchMemory _memory = new(context.Budget);
    private byte[] _bytes = [];
    private int _length;
    private int _row = -1;

    public int Count => arguments.Length;

    public CancellationToken Stop => context.Stop;

    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, _length);

    public long this[int argument] => arguments[argument].Bits[_row];

    public ReadOnlySpan<byte> Text(int argument) => arguments[argument].TextAt(_row);

    public bool Has(int argument) => argument < Count && !arguments[argument].IsNull(_row);

    public long CodeOf(ReadOnlySpan<byte> text) => result.Strings.Add(text);

    public void MoveNext()
    {
        Stop.ThrowIfCancellationRequested();
        _row++;
        _length = 0;
    }

    /// <summary>Searches in steps, because the worst case takes the product of both lengths.</summary>
    public int IndexOf(ReadOnlySpan<byte> text, ReadOnlySpan<byte> part)
    {
        long step = 1 + (SearchStep / (part.Length + 1L));
        for (long start = 0; start + part.Length <= text.Length; start += step)
        {
            Stop.ThrowIfCancellationRequested();
            if (text[(int)start..(int)Math.Min(text.Length, start + step + part.Length)].IndexOf(part) is >= 0 and int at)
            {
                return (int)start + at;
            }
        }

        return -1;
    }

    public ArgumentRow Append(ReadOnlySpan<byte> text, long times = 1)
    {
        Span<byte> target = Extend(text.Length * Math.Clamp(times, 0, int.MaxValue));
        text[..Math.Min(text.Length, target.Length)].CopyTo(target);
        for (long done = text.Length; done < target.Length; done *= 2)
        {
            target[..(int)Math.Min(done, target.Length - done)].CopyTo(target[(int)done..]);
        }

        return this;
    }

    public Span<byte> Extend(long length)
    {
        Span<byte> added = Reserve(length).Span[..(int)length];
        Advance(added.Length);
        return added;
    }

    public void Advance(int count) => _length += count;

    public Memory<byte> GetMemory(int sizeHint = 0) => Reserve(Math.Max(1, sizeHint));

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Dispose() => _memory.Dispose();

    private Memory<byte> Reserve(long length)
    {
        Stop.ThrowIfCancellationRequested();
        _memory.Reserve(ref _bytes, Math.Min(_length + length, Array.MaxLength), _length);
        return _length + length <= _bytes.Length ? _bytes.AsMemory(_length) : throw new StatementException("a string exceeds 2 GiB");
    }
}
