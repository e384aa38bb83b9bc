using Google.Protobuf;
using Tsdb.Ingest.RemoteRead;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Time;
using Tsdb.Testing.RemoteRead;

namespace Tsdb.Ingest.Tests.RemoteRead;

internal sealed class RemoteReadRequestTests
{
    private const ReadRequest.Types.ResponseType Chunks = ReadRequest.Types.ResponseType.StreamedXorChunks;
    private const ReadRequest.Types.ResponseType Samples = ReadRequest.Types.ResponseType.Samples;

    [Test]
    public void Parse_Request_ReadsQueriesAndMatchers()
    {
        var message = new ReadRequest();
        var query = new Tsdb.Testing.RemoteRead.Query { StartTimestampMs = -1, EndTimestampMs = 5 };
        foreach (LabelMatcher.Types.Type type in Enum.GetValues<LabelMatcher.Types.Type>())
        {
            query.Matchers.Add(new LabelMatcher { Type = type, Name = "a", Value = "b" });
        }

        message.Queries.Add(query);
        var request = RemoteReadRequest.Parse(message.ToByteArray());
        Assert.That(request.Queries[0].Range, Is.EqualTo(new TimeRange(-1_000_000, 5_999_999)));
        Assert.That(request.Queries[0].Matchers.Select(matcher => matcher.ToString()), Is.EqualTo(new[] { "a=\"b\"", "a!=\"b\"", "a=~\"b\"", "a!~\"b\"" }));
    }

    [TestCase(RemoteReadForm.Samples)]
    [TestCase(RemoteReadForm.Chunks, Chunks, Samples)]
    [TestCase(RemoteReadForm.Samples, Samples, Chunks)]
    [TestCase(RemoteReadForm.Chunks, (ReadRequest.Types.ResponseType)7, Chunks)]
    public void Parse_AcceptedTypes_TakesTheFirstKnown(RemoteReadForm form, params ReadRequest.Types.ResponseType[] accepted)
    {
        var message = new ReadRequest();
        message.AcceptedResponseTypes.AddRange(accepted);
        Assert.That(RemoteReadRequest.Parse(message.ToByteArray()).Form, Is.EqualTo(form));
    }

    [Test]
    public void Parse_NoKnownType_IsRejected()
    {
        var message = new ReadRequest();
        message.AcceptedResponseTypes.Add((ReadRequest.Types.ResponseType)7);
        Assert.That(() => RemoteReadRequest.Parse(message.ToByteArray()), Throws.TypeOf<MalformedMessageException>().With.Message.Contains("SAMPLES"));
    }

    [TestCase(LabelMatcher.Types.Type.Re, "(", "matcher")]
    [TestCase((LabelMatcher.Types.Type)9, "x", "type 9")]
    public void Parse_WrongMatcher_IsRejected(LabelMatcher.Types.Type type, string value, string reason)
    {
        var query = new Tsdb.Testing.RemoteRead.Query();
        query.Matchers.Add(new LabelMatcher { Type = type, Name = "a", Value = value });
        var message = new ReadRequest();
        message.Queries.Add(query);
        Assert.That(() => RemoteReadRequest.Parse(message.ToByteArray()), Throws.TypeOf<MalformedMessageException>().With.Message.Contains(reason));
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool Parse_AnyBytes_ReadsOrRejects(byte[] bytes)
    {
        try
        {
            RemoteReadRequest.Parse(bytes);
        }
        catch (MalformedMessageException)
        {
            // As told.
        }

        return true;
    }
}
