using Microsoft.Extensions.Time.Testing;
using Tsdb.AspNetCore.Queries;
using Tsdb.Model.Files;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Queries;

public sealed class ActiveQueryJournalTests
{
    private const string DirectoryPath = "/data";
    private const string Path = "/data/QUERIES";
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddSeconds(1.5));
    private InMemoryFileSystem _files = null!;

    [SetUp]
    public void SetUp()
    {
        _files = new InMemoryFileSystem();
        _files.CreateDirectory(DirectoryPath);
    }

    // The example in docs/formats/state-files.md.
    [Test]
    public void Enter_FirstQuery_WritesTheDocumentedBytes()
    {
        using ActiveQueryJournal journal = Open(1, out _);
        journal.Enter(Query("sum(up)"));

        byte[] bytes = ReadFile();
        Assert.That(bytes, Has.Length.EqualTo(16 + 1024));
        Assert.That(Convert.ToHexStringLower(bytes.AsSpan(0, 48)), Is.EqualTo(Example()));
        Assert.That(bytes.AsSpan(48).ContainsAnyExcept((byte)0), Is.False);
    }

    [Test]
    public void Open_AfterCrash_ReturnsRunningQueries()
    {
        ActiveQueryJournal crashed = Open(4, out _);
        crashed.Enter(Query("a"));
        int ended = crashed.Enter(Query("b"));
        crashed.Enter(Query("sum by (é) (" + new string('x', 5000)));
        crashed.Leave(ended);
        crashed.Dispose();

        using ActiveQueryJournal journal = Open(4, out IReadOnlyList<AbandonedQuery> abandoned);
        Assert.That(abandoned, Has.Count.EqualTo(2));
        Assert.That(abandoned[0], Is.EqualTo(new AbandonedQuery("a", "127.0.0.1", 1_500_000_000)));
        Assert.That(abandoned[1].Text, Does.StartWith("sum by (é) (xxx").And.Length.GreaterThan(900));
        journal.Dispose();
        using ActiveQueryJournal third = Open(4, out abandoned);
        Assert.That(abandoned, Is.Empty);
    }

    [Test]
    public void Enter_MoreQueriesThanSlots_OmitsExcess()
    {
        using ActiveQueryJournal journal = Open(1, out _);
        int slot = journal.Enter(Query("a"));
        Assert.That(journal.Enter(Query("b")), Is.EqualTo(-1));
        journal.Leave(-1);
        journal.Leave(slot);
        Assert.That(journal.Enter(Query("c")), Is.EqualTo(slot));
    }

    // Flips each bit of the file in turn. A corrupt entry is dropped, and the others are unchanged.
    [Test]
    public void Open_AnyBitFlipped_ReturnsIntactQueries()
    {
        ActiveQueryJournal crashed = Open(3, out _);
        crashed.Enter(Query("sum(up)"));
        crashed.Enter(Query("rate(requests[5m])"));
        crashed.Dispose();
        byte[] written = ReadFile();
        AbandonedQuery[] expected = [new("sum(up)", "127.0.0.1", 1_500_000_000), new("rate(requests[5m])", "127.0.0.1", 1_500_000_000)];
        for (int bit = 0; bit < written.Length * 8; bit++)
        {
            byte[] corrupt = [.. written];
            corrupt[bit / 8] ^= (byte)(1 << (bit % 8));
            _files.WriteAllBytes(Path, corrupt);

            Open(3, out IReadOnlyList<AbandonedQuery> abandoned).Dispose();

            Assert.That(abandoned, Is.SubsetOf(expected), $"bit {bit}");
            Assert.That(abandoned, Has.Count.GreaterThanOrEqualTo(bit / 8 < ActiveQueryFile.HeaderBytes ? 0 : 1), $"bit {bit}");
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void Open_RandomBytes_ReturnsNoQueries(byte[] tail, bool keepsHeader)
    {
        byte[] bytes = keepsHeader ? [.. ActiveQueryFile.EncodeHeader(), .. tail] : tail;
        SetUp();
        using (IWritableFile file = _files.CreateFile(Path))
        {
            file.Write(0, bytes);
        }

        Open(2, out IReadOnlyList<AbandonedQuery> abandoned).Dispose();
        Assert.That(abandoned, Is.Empty);
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool RoundTrip_AnyQuery_ReturnsItOrItsPrefix(string? text, string? client, long startNs)
    {
        byte[] slot = new byte[ActiveQueryFile.SlotBytes];
        int length = ActiveQueryFile.Encode(new AbandonedQuery(text ?? "", client ?? "", startNs), slot);
        bool isRead = ActiveQueryFile.TryDecode(slot.AsSpan(0, length), out AbandonedQuery read);
        return isRead && read.StartNs == startNs && Valid(text).StartsWith(read.Text.Trim(' '), StringComparison.Ordinal);
    }

    private static string Example()
    {
        string document = FormatDocument.Text;
        string fence = "```text QUERIES\n";
        int start = document.IndexOf(fence, StringComparison.Ordinal) + fence.Length;
        IEnumerable<string> lines = document[start..document.IndexOf("```", start, StringComparison.Ordinal)]
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return string.Concat(lines.Select(line => line[4..])).Replace(" ", "", StringComparison.Ordinal);
    }

    // A lone surrogate cannot be encoded as UTF-8.
    private static string Valid(string? text) =>
        System.Text.Encoding.UTF8.GetString(System.Text.Encoding.UTF8.GetBytes(text ?? "")).Trim(' ');

    private ActiveQueryJournal Open(int slots, out IReadOnlyList<AbandonedQuery> abandoned) =>
        ActiveQueryJournal.Open(_files, DirectoryPath, slots, out abandoned);

    private RunningQuery Query(string text) => new(
        1, new QueryDescription(text) { Client = "127.0.0.1" }, _time.GetUtcNow(), () => throw new InvalidOperationException("Unexpected call."));

    private byte[] ReadFile()
    {
        using IReadableFile file = _files.OpenForReading(Path);
        byte[] bytes = new byte[file.LengthBytes];
        file.Read(0, bytes);
        return bytes;
    }
}
