using Tsdb.Import.Lines;

namespace Tsdb.Import.Columnar.Decoding;

/// <summary>A struct in Thrift's compact protocol, in which Parquet writes its footer and page headers. Fields have the IDs of <c>parquet.thrift</c>.</summary>
/// <remarks>Invalid input throws <see cref="FormatException"/> or <see cref="EndOfStreamException"/>.</remarks>
internal sealed class ThriftStruct
{
    private const int MaxDepth = 32; // Parquet's structs nest 7 deep
    private const int ValueBytes = 40;
    private const int LongList = 15; // in place of the length, which then follows

    private readonly List<(long Id, object Value)> _fields = [];

    private enum WireType
    {
        Stop, True, False, Byte, Int16, Int32, Int64, Double, Binary, List, Set, Map, Struct, Uuid,
    }

    /// <summary>The ID of the member of a union; 0 if it has none.</summary>
    public long Member => _fields.FirstOrDefault().Id;

    /// <summary>Reads a struct from a seekable stream, and leaves the stream after it.</summary>
    public static ThriftStruct Read(BinaryReader input, PassMemory memory) => new Reader(input, memory).Read(depth: 0);

    public bool Has(int id) => Find<object>(id) is not null;

    public long Int64(int id) => Find<object>(id) as long? ?? throw Invalid();

    public int Int32(int id) => Int64(id) is >= int.MinValue and <= int.MaxValue and long value ? (int)value : throw Invalid();

    public int? OptionalInt32(int id) => Has(id) ? Int32(id) : null;

    /// <summary>Returns a number that cannot be negative.</summary>
    public int Count(int id) => Int32(id) is >= 0 and int count ? count : throw Invalid();

    public bool IsFalse(int id) => Find<object>(id) is false;

    public string Text(int id) => System.Text.Encoding.UTF8.GetString(Find<byte[]>(id) ?? throw Invalid());

    public ThriftStruct Struct(int id) => Find<ThriftStruct>(id) ?? throw Invalid();

    public ThriftStruct[] Structs(int id) => [.. (Find<List<object>>(id) ?? throw Invalid()).Select(item => item as ThriftStruct ?? throw Invalid())];

    private static FormatException Invalid() => new("the metadata is invalid");

    private T? Find<T>(int id)
        where T : class => _fields.Find(field => field.Id == id).Value as T;

    private sealed class Reader(BinaryReader input, PassMemory memory)
    {
        public ThriftStruct Read(int depth)
        {
            var result = new ThriftStruct();
            long id = 0;
            for (byte header = input.ReadByte(); header != (byte)WireType.Stop; header = input.ReadByte())
            {
                (int step, WireType type) = (header >> 4, (WireType)(header & 15));
                id = step == 0 ? ReadInteger() : id + step;

                // A Boolean field has its value in its type.
                memory.Reserve(ValueBytes);
                result._fields.Add((id, type is WireType.True or WireType.False ? type == WireType.True : ReadValue(type, depth + 1)));
            }

            return result;
        }

        private object ReadValue(WireType type, int depth)
        {
            memory.Reserve(ValueBytes);
            return Decode(type, depth);
        }

        private byte[] ReadBytes()
        {
            int length = ReadLength();
            memory.Reserve(length);
            return input.ReadBytes(length);
        }

        private object Decode(WireType type, int depth) => type switch
        {
            _ when depth > MaxDepth => throw Invalid(),
            WireType.True or WireType.False => input.ReadByte() == (byte)WireType.True,
            WireType.Byte => (long)input.ReadSByte(),
            WireType.Int16 or WireType.Int32 or WireType.Int64 => ReadInteger(),
            WireType.Double => input.ReadDouble(),
            WireType.Binary => ReadBytes(),
            WireType.List or WireType.Set => ReadList(depth),
            WireType.Map => ReadMap(depth),
            WireType.Struct => Read(depth),
            WireType.Uuid => input.ReadBytes(16),
            _ => throw Invalid(),
        };

        private List<object> ReadList(int depth)
        {
            byte header = input.ReadByte();
            int count = header >> 4 == LongList ? ReadLength() : header >> 4;
            var items = new List<object>();
            while (items.Count < count)
            {
                items.Add(ReadValue((WireType)(header & 15), depth + 1));
            }

            return items;
        }

        private List<object> ReadMap(int depth)
        {
            int count = ReadLength();
            int types = count == 0 ? 0 : input.ReadByte();
            var entries = new List<object>();
            while (entries.Count < count)
            {
                entries.Add((ReadValue((WireType)(types >> 4), depth + 1), ReadValue((WireType)(types & 15), depth + 1)));
            }

            return entries;
        }

        private long ReadInteger() => PageCursor.FromZigZag((ulong)input.Read7BitEncodedInt64());

        private int ReadLength()
        {
            int length = input.Read7BitEncodedInt();
            return length >= 0 && length <= input.BaseStream.Length - input.BaseStream.Position ? length : throw Invalid();
        }
    }
}
