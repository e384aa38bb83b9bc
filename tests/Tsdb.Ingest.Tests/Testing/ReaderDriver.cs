using System.Buffers;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Ingest.Tests.Testing;

/// <summary>Runs <see cref="LineReader"/> over a text and gives each point, or "refused", as text.</summary>
internal sealed class ReaderDriver(SeriesKeyCache cache)
{
    // Megabytes, so all texts share them: tests of this assembly run one after the other.
    private static readonly PrefixTokens Tokens = new(maxTags: 100_000);
    private static readonly PrefixTokens ShortTokens = new(maxTags: 100_000);

    /// <summary>Writes a text, so that the cache knows its series.</summary>
    public static void Teach(SeriesKeyCache cache, byte[] text)
    {
        var engine = new FakeAppender(keepsSamples: false);
        var session = new LineSession(engine, new LineProtocolOptions(), cache);
        session.Begin(new LineProtocolRequest { ReceivedNs = 0 }, new LineProtocolTarget(engine, engine));
        session.Finish(text);
    }

    /// <summary>Resumes after faults, as the writer does.</summary>
    public List<object> ReadAll(byte[] text, LineProtocolPrecision precision, long defaultTimeNs)
    {
        var results = new List<object>();
        var reader = new LineReader(cache, Tokens) { ReadsExpectedFields = false, StoresOpaque = true };
        var shortReader = new LineReader(cache, ShortTokens) { StoresOpaque = true };
        long nsPerUnit = LineProtocolPrecisions.NsPerUnit(precision);
        int at = 0;
        while (at < text.Length)
        {
            ReadOnlySpan<byte> rest = text.AsSpan(at);
            LineStatus status = reader.Read(rest, isFinal: true);
            Assert.That(reader.Consumed, Is.GreaterThan(0), "each call must consume input");
            RequireEqual(shortReader, shortReader.Read(rest, isFinal: true), reader, status);
            if (status is LineStatus.Point or LineStatus.PointBeforeMark)
            {
                results.Add(Decode(reader, rest, nsPerUnit, defaultTimeNs));
            }
            else if (status == LineStatus.Refused)
            {
                results.Add("refused");
            }
            else
            {
                Assert.That(status, Is.EqualTo(LineStatus.Blank));
            }

            int end = LineEnd.Find(rest, isFinal: true);
            Assert.That(status != LineStatus.Point || end == reader.Consumed, Is.True, "the parser and the splitter disagree");
            at += status == LineStatus.Refused ? end : reader.Consumed;
        }

        return results;
    }

    private static void RequireEqual(LineReader actual, LineStatus actualStatus, LineReader expected, LineStatus status)
    {
        bool isEqual = actualStatus == status && actual.Consumed == expected.Consumed;
        if (isEqual && status is LineStatus.Point or LineStatus.PointBeforeMark)
        {
            isEqual = actual.GroupId == expected.GroupId && actual.IsResolved == expected.IsResolved
                && actual.HasTimestamp == expected.HasTimestamp && (!actual.HasTimestamp || actual.Timestamp == expected.Timestamp)
                && actual.Fields.RoundedCount == expected.Fields.RoundedCount && actual.Fields.Opaque.SequenceEqual(expected.Fields.Opaque)
                && BitsOf(actual.Fields).SequenceEqual(BitsOf(expected.Fields))
                && (!actual.IsResolved || actual.Fields.Series.SequenceEqual(expected.Fields.Series));
        }

        Assert.That(isEqual, Is.True, "the fast path and the general path disagree");
    }

    private static IEnumerable<ulong> BitsOf(LineFields fields) =>
        Enumerable.Range(0, fields.Count).Select(i => fields.Opaque.Contains(i) ? fields.Tokens[i].Bits : BitConverter.DoubleToUInt64Bits(fields.Values[i]));

    private static object Decode(LineReader reader, ReadOnlySpan<byte> text, long nsPerUnit, long defaultTimeNs)
    {
        Int128 time = reader.HasTimestamp ? (Int128)reader.Timestamp * nsPerUnit : defaultTimeNs - (defaultTimeNs % nsPerUnit);
        if (time < long.MinValue || time > long.MaxValue)
        {
            return "refused";
        }

        if (reader.GroupId != 0)
        {
            LineFault fault = PrefixParser.Parse(text, reader.Prefix, Tokens, out _);
            Assert.That(fault, Is.EqualTo(LineFault.None), "a cached prefix must be valid");
        }

        var tags = new List<(string, string)>();
        for (int i = 0; i < Tokens.TagCount; i++)
        {
            tags.Add((Unescaped(Tokens.Keys[i].Of(text), false), Unescaped(Tokens.Values[i].Of(text), false)));
        }

        var fields = new List<(string, string)>();
        foreach (FieldToken field in reader.Fields.Tokens.ToArray().Where(field => field.Kind <= FieldKind.String))
        {
            fields.Add((Unescaped(text.Slice(field.KeyStart, field.KeyLength), false), Value(field, text)));
        }

        string measurement = Unescaped(Tokens.Measurement.Of(text), true);
        return new DecodedPoint(measurement, DecodedPoint.JoinTags(tags), DecodedPoint.JoinFields(fields), time.ToString());
    }

    private static string Value(FieldToken field, ReadOnlySpan<byte> text) => field.Kind switch
    {
        FieldKind.Float => DecodedPoint.Float(BitConverter.UInt64BitsToDouble(field.Bits)),
        FieldKind.Integer => $"int {(long)field.Bits}",
        FieldKind.Unsigned => $"uint {field.Bits}",
        FieldKind.Boolean => $"bool {field.Bits}",
        _ => "string " + DecodedPoint.Text(new OpaqueEncoder().Encode(text, field)[1..]),
    };

    private static string Unescaped(ReadOnlySpan<byte> raw, bool isMeasurement)
    {
        var writer = new ArrayBufferWriter<byte>();
        Escapes.AppendUnescaped(raw, isMeasurement, writer);
        return DecodedPoint.Text(writer.WrittenSpan);
    }
}
