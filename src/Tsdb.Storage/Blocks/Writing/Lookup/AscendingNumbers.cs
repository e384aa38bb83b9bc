using Tsdb.Codecs.Bits;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>A strictly increasing list of integers, delta-encoded as varints. Not thread-safe.</summary>
internal sealed class AscendingNumbers
{
    private byte[] _gaps = new byte[16]; // varints: each number minus _next
    private int _lengthBytes;
    private uint _next; // the smallest allowed next number

    /// <summary>Adds a number greater than all before.</summary>
    public void Add(uint number)
    {
        if (_gaps.Length - _lengthBytes < Varint.MaxLength32)
        {
            Array.Resize(ref _gaps, _gaps.Length * 2);
        }

        _lengthBytes += Varint.Write(_gaps.AsSpan(_lengthBytes), number - _next);
        _next = number + 1;
    }

    public Enumerator GetEnumerator() => new(_gaps.AsSpan(0, _lengthBytes));

    public ref struct Enumerator(ReadOnlySpan<byte> gaps)
    {
        private readonly ReadOnlySpan<byte> _gaps = gaps;
        private int _position;
        private uint _next;

        public readonly uint Current => _next - 1;

        public bool MoveNext()
        {
            if (!Varint.TryReadUInt32(_gaps, ref _position, out uint gap))
            {
                return false;
            }

            _next += gap + 1;
            return true;
        }
    }
}
