using Tsdb.AspNetCore.Queries;
using Tsdb.Model.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Server.Tests.Queries;

/// <summary>Query log rotation while another process has the previous file open, which prevents replacing that file on Windows.</summary>
public sealed class QueryLogTests
{
    private const string Current = "/queries.log";
    private const string Previous = "/queries.log.1";

    [Test]
    public void Write_PreviousFileIsOpen_DefersRotation()
    {
        var files = new InMemoryFileSystem();
        files.WriteAllBytes(Previous, "former"u8);
        files.WriteAllBytes(Current, new byte[QueryLog.MaxFileBytes - 1]);
        var logger = new ListLogger<QueryLog>();
        using var log = new QueryLog(files, Current, logger);
        using (IReadableFile reader = files.OpenForReading(Previous))
        {
            log.Write(End("a"));
            log.Write(End("b"));
            Assert.That(files.ReadAllBytes(Previous), Is.EqualTo("former"u8.ToArray()));
            Assert.That(logger.Messages.Select(message => message.Message), Has.One.Contains("grows until a retry succeeds"));
        }

        log.Write(End(new string('c', 1 << 20)));
        log.Write(End("d"));

        Assert.That(Text(files.ReadAllBytes(Previous).AsSpan((int)QueryLog.MaxFileBytes - 1)), Does.Contain("\"a\"").And.Contain("\"b\"").And.Contain("ccc"));
        Assert.That(Text(files.ReadAllBytes(Current)), Does.Contain("\"d\"").And.Not.Contain("ccc"));
    }

    private static string Text(ReadOnlySpan<byte> bytes) => System.Text.Encoding.UTF8.GetString(bytes);

    private static QueryEnd End(string query) => new(
        new RunningQuery(1, new QueryDescription(query), DateTimeOffset.UnixEpoch, () => throw new InvalidOperationException("Unexpected memory request.")),
        TimeSpan.Zero,
        "ok",
        null);
}
