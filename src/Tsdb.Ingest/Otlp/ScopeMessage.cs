using System.IO.Hashing;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.Ingest.Otlp;

/// <summary>The instrumentation scope of a ScopeMetrics message. Borrowed from the request.</summary>
/// <remarks>Fields: ScopeMetrics 1 scope, 3 schema URL; InstrumentationScope 1 name, 2 version, 3 attributes.</remarks>
internal ref struct ScopeMessage
{
    /// <summary>The tag of the attributes in <see cref="Fields"/>.</summary>
    public const uint AttributeTag = (3 << 3) | LengthDelimited;

    private const uint LengthDelimited = 2;
    private const uint ScopeTag = (1 << 3) | LengthDelimited;
    private const uint SchemaUrlTag = (3 << 3) | LengthDelimited;
    private const uint NameTag = (1 << 3) | LengthDelimited;
    private const uint VersionTag = (2 << 3) | LengthDelimited;

    /// <summary>The InstrumentationScope message.</summary>
    public ReadOnlySpan<byte> Fields;

    /// <summary>The name of the meter or library.</summary>
    public ReadOnlySpan<byte> Name;

    /// <summary>Its version.</summary>
    public ReadOnlySpan<byte> Version;

    /// <summary>The schema URL.</summary>
    public ReadOnlySpan<byte> SchemaUrl;

    /// <summary>The value for <see cref="StreamId.Scope"/>.</summary>
    public uint Hash;

    /// <summary>Reads the scope of a ScopeMetrics message; false if it is malformed.</summary>
    public bool TryRead(ReadOnlySpan<byte> scopeMetrics)
    {
        var reader = new ProtobufReader(scopeMetrics);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                ScopeTag => reader.TryReadBytes(out Fields),
                SchemaUrlTag => reader.TryReadBytes(out SchemaUrl),
                _ => reader.TrySkip(tag),
            };
        }

        reader = new ProtobufReader(Fields);
        while (isRead && !reader.IsAtEnd)
        {
            ReadOnlySpan<byte> attribute = default;
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                NameTag => reader.TryReadBytes(out Name),
                VersionTag => reader.TryReadBytes(out Version),
                AttributeTag => reader.TryReadBytes(out attribute),
                _ => reader.TrySkip(tag),
            };
            AddToHash(attribute, seed: 0);
        }

        AddToHash(Name, seed: 1);
        AddToHash(Version, seed: 2);
        AddToHash(SchemaUrl, seed: 3);
        return isRead;
    }

    // A sum does not depend on the order of fields, nor on whether an encoder omits empty ones.
    private void AddToHash(scoped ReadOnlySpan<byte> part, long seed) => Hash += part.IsEmpty ? 0 : (uint)XxHash3.HashToUInt64(part, seed);
}
