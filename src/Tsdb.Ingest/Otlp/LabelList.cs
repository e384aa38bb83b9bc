namespace Tsdb.Ingest.Otlp;

/// <summary>Labels by name, in insertion order. Not thread-safe; reused.</summary>
internal sealed class LabelList
{
    private const int OverheadBytes = 32; // handling a label costs about as much as copying this many bytes

    private readonly OrderedDictionary<byte[], ArraySegment<byte>> _labels = new(ByteComparer.Instance);

    /// <summary>The labels.</summary>
    public IReadOnlyDictionary<byte[], ArraySegment<byte>> Items => _labels;

    /// <summary>The size of all that was added, with a fixed overhead for each label.</summary>
    public long SizeBytes { get; private set; }

    public void Clear()
    {
        _labels.Clear();
        SizeBytes = 0;
    }

    /// <summary>Whether there is a label of this name, with or without a value.</summary>
    public bool Has(byte[] name) => _labels.ContainsKey(name);

    /// <summary>Adds a label, unless there is one of this name.</summary>
    public void AddIfAbsent(byte[] name, byte[] value)
    {
        Count(name, value);
        _labels.TryAdd(name, value);
    }

    /// <summary>Adds a label, or changes the value of the one there is.</summary>
    public void Set(byte[] name, byte[] value)
    {
        Count(name, value);
        _labels[name] = value;
    }

    /// <summary>Adds a label, or appends its value to the existing one after a semicolon.</summary>
    public void Join(byte[] name, byte[] value)
    {
        Count(name, value);
        if (_labels.TryAdd(name, value))
        {
            return;
        }

        // Only arrays allocated here have spare capacity, so the caller's are never written to. Doubling keeps many joins linear.
        ArraySegment<byte> before = _labels[name];
        int length = before.Count + 1 + value.Length;
        byte[] joined = before.Array!;
        if (joined.Length < length)
        {
            Array.Resize(ref joined, 2 * length);
        }

        joined[before.Count] = (byte)';';
        value.CopyTo(joined, before.Count + 1);
        _labels[name] = new ArraySegment<byte>(joined, 0, length);
    }

    private void Count(byte[] name, byte[] value) => SizeBytes += name.Length + value.Length + OverheadBytes;
}
