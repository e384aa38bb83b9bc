using System.Buffers;
using System.IO.Hashing;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads the attributes of a resource or a point. Not thread-safe; reused.</summary>
internal sealed class AttributeReader
{
    private readonly ArrayBufferWriter<byte> _value = new();

    /// <summary>True if the most recently read attributes exceed <see cref="OtlpLimits"/>, in which case none were returned.</summary>
    public bool IsOverLimit { get; private set; }

    /// <summary>Hashes attributes as <see cref="Read"/> returns them.</summary>
    public static ulong Hash(IReadOnlyList<(byte[] Name, byte[] Value)> attributes, ulong seed)
    {
        ulong hash = seed;
        for (int i = 0; i < attributes.Count; i++)
        {
            (byte[] name, byte[] value) = attributes[i];
            hash = XxHash3.HashToUInt64(value, (long)XxHash3.HashToUInt64(name, (long)hash));
        }

        return hash;
    }

    /// <summary>Reads the fields of one tag in a message, each a key and a value; null when one is malformed.</summary>
    /// <returns>The attributes sorted by name, with duplicates in message order.</returns>
    public IReadOnlyList<(byte[] Name, byte[] Value)>? Read(ReadOnlySpan<byte> message, uint attributeTag)
    {
        var attributes = new List<(byte[] Name, byte[] Value)>();
        var reader = new ProtobufReader(message);
        IsOverLimit = message.Length > OtlpLimits.MaxAttributeBytes;
        while (!reader.IsAtEnd && !IsOverLimit)
        {
            if (!reader.TryReadTag(out uint tag) || (tag != attributeTag && !reader.TrySkip(tag)))
            {
                return null;
            }

            if (tag != attributeTag)
            {
                continue;
            }

            _value.ResetWrittenCount();
            if (!reader.TryReadBytes(out ReadOnlySpan<byte> pair)
                || !AttributeValue.TryReadPair(pair, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
                || !AttributeValue.TryWrite(value, _value))
            {
                return null;
            }

            attributes.Add((name.ToArray(), _value.WrittenSpan.ToArray()));
            IsOverLimit = attributes.Count > OtlpLimits.MaxAttributes;
        }

        return IsOverLimit ? [] : [.. attributes.OrderBy(static attribute => attribute.Name, ByteComparer.Instance)]; // a stable sort
    }
}
