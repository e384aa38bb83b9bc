using System.Buffers;

namespace Tsdb.Client.Writing;

/// <summary>The records of one request, as line protocol. Reused; not thread-safe.</summary>
internal sealed class LineBatch
{
    private readonly ArrayBufferWriter<byte> _body = new();

    public string Database { get; private set; } = "";

    public int Count { get; private set; }

    public ReadOnlyMemory<byte> Body => _body.WrittenMemory;

    public void Start(string database)
    {
        (Database, Count) = (database, 0);
        _body.ResetWrittenCount();
    }

    public void Add(ReadOnlySpan<byte> line)
    {
        _body.Write(line);
        Count++;
    }
}
