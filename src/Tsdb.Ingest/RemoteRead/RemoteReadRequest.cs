using System.Text;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using MatchType = Tsdb.Model.Matching.MatchType; // avoids a conflict with System.IO.MatchType

namespace Tsdb.Ingest.RemoteRead;

/// <summary>A request of Prometheus remote read.</summary>
/// <remarks>
/// ReadRequest: 1 queries, 2 accepted response types in order of preference. Query: 1, 2 start and end in milliseconds, 3 matchers, 4 hints (ignored).
/// LabelMatcher: 1 type, 2 name, 3 value.
/// </remarks>
internal sealed record RemoteReadRequest(IReadOnlyList<RemoteReadQuery> Queries, RemoteReadForm Form)
{
    private const int MaxQueries = 1000; // Prometheus sends one per selector
    private const int MaxMatchers = 1000;

    private const uint Varint = 0;
    private const uint LengthDelimited = 2;

    /// <summary>Reads a request.</summary>
    /// <exception cref="MalformedMessageException">The request is malformed, or accepts no supported response type.</exception>
    public static RemoteReadRequest Parse(ReadOnlySpan<byte> message)
    {
        var queries = new List<RemoteReadQuery>();
        var accepted = new List<ulong>();
        var reader = new ProtobufReader(message);
        while (!reader.IsAtEnd)
        {
            Require(reader.TryReadTag(out uint tag));
            switch (tag)
            {
                case (1 << 3) | LengthDelimited when queries.Count == MaxQueries:
                    throw new MalformedMessageException($"The read request has more than {MaxQueries} queries.");
                case (1 << 3) | LengthDelimited:
                    Require(reader.TryReadBytes(out ReadOnlySpan<byte> query));
                    queries.Add(ParseQuery(query));
                    break;
                case (2 << 3) | Varint:
                    Require(reader.TryReadVarint(out ulong type));
                    accepted.Add(type);
                    break;
                case (2 << 3) | LengthDelimited:
                    Require(reader.TryReadBytes(out ReadOnlySpan<byte> packed));
                    AddAll(packed, accepted);
                    break;
                default:
                    Require(reader.TrySkip(tag));
                    break;
            }
        }

        return new RemoteReadRequest(queries, Choose(accepted));
    }

    private static RemoteReadForm Choose(List<ulong> accepted)
    {
        if (accepted.Count == 0)
        {
            return RemoteReadForm.Samples;
        }

        foreach (ulong type in accepted)
        {
            if (type <= (ulong)RemoteReadForm.Chunks)
            {
                return (RemoteReadForm)type;
            }
        }

        throw new MalformedMessageException("The read request accepts none of the supported response types: SAMPLES and STREAMED_XOR_CHUNKS.");
    }

    private static RemoteReadQuery ParseQuery(ReadOnlySpan<byte> message)
    {
        ulong startMs = 0, endMs = 0;
        var matchers = new List<LabelMatcher>();
        var reader = new ProtobufReader(message);
        while (!reader.IsAtEnd)
        {
            Require(reader.TryReadTag(out uint tag));
            switch (tag)
            {
                case (1 << 3) | Varint:
                    Require(reader.TryReadVarint(out startMs));
                    break;
                case (2 << 3) | Varint:
                    Require(reader.TryReadVarint(out endMs));
                    break;
                case (3 << 3) | LengthDelimited when matchers.Count == MaxMatchers:
                    throw new MalformedMessageException($"A query in the read request has more than {MaxMatchers} matchers.");
                case (3 << 3) | LengthDelimited:
                    Require(reader.TryReadBytes(out ReadOnlySpan<byte> matcher));
                    matchers.Add(ParseMatcher(matcher));
                    break;
                default:
                    Require(reader.TrySkip(tag));
                    break;
            }
        }

        // Samples have nanosecond precision, so include the whole last millisecond.
        long maxTimeNs = Timestamps.AddSaturating(Timestamps.FromMilliseconds((long)endMs), Timestamps.NsPerMillisecond - 1);
        return new RemoteReadQuery(new TimeRange(Timestamps.FromMilliseconds((long)startMs), maxTimeNs), matchers);
    }

    private static LabelMatcher ParseMatcher(ReadOnlySpan<byte> message)
    {
        ulong type = 0;
        ReadOnlySpan<byte> name = [], value = [];
        var reader = new ProtobufReader(message);
        while (!reader.IsAtEnd)
        {
            Require(reader.TryReadTag(out uint tag));
            Require(tag switch
            {
                (1 << 3) | Varint => reader.TryReadVarint(out type),
                (2 << 3) | LengthDelimited => reader.TryReadBytes(out name),
                (3 << 3) | LengthDelimited => reader.TryReadBytes(out value),
                _ => reader.TrySkip(tag),
            });
        }

        MatchType how = type switch
        {
            0 => MatchType.Equal,
            1 => MatchType.NotEqual,
            2 => MatchType.Matches,
            3 => MatchType.NotMatches,
            _ => throw new MalformedMessageException($"Unknown matcher type {type} in the read request; expected 0 to 3."),
        };
        try
        {
            return new LabelMatcher(how, Encoding.UTF8.GetString(name), Encoding.UTF8.GetString(value));
        }
        catch (ArgumentException error)
        {
            throw new MalformedMessageException($"Invalid matcher in the read request: {error.Message}");
        }
    }

    private static void AddAll(ReadOnlySpan<byte> packed, List<ulong> into)
    {
        var numbers = new ProtobufReader(packed);
        while (!numbers.IsAtEnd)
        {
            Require(numbers.TryReadVarint(out ulong number));
            into.Add(number);
        }
    }

    private static void Require(bool isWellFormed)
    {
        if (!isWellFormed)
        {
            throw new MalformedMessageException("The body is not a valid prometheus.ReadRequest message.");
        }
    }
}
