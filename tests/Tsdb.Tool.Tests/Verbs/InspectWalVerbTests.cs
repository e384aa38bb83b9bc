using Tsdb.Model.Errors;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

public sealed class InspectWalVerbTests
{
    private const int FirstRecordOffset = 64;
    private const int FirstPayloadOffset = FirstRecordOffset + 36;
    private const int MarkBytes = 36 + 1;

    private SmallDatabase _database = null!;
    private TextConsole _console = null!;

    [SetUp]
    public async Task WriteTwoSegments()
    {
        _database = new SmallDatabase();
        _console = new TextConsole();
        await _database.RunAsync();
        await _database.RunAsync();
        Assert.That(_database.Segments, Has.Length.EqualTo(2), "Each run starts a new segment.");
    }

    [TearDown]
    public void Delete() => _database.Dispose();

    [Test]
    public void Run_IntactWal_ShowsHeadersAndRecords()
    {
        int exitCode = InspectWalVerb.Run(_database.DataPath, false, _console.Console);

        Assert.That(exitCode, Is.Zero, _console.Text);
        Assert.That(_console.Text, Does.Contain("No corruption found."));
        Assert.That(_console.Rows, Does.Contain("version|shard|segment|base sequence|generation|previous length|recycled from").And.Contain("2|0|1|0|1|0|-"));
        Assert.That(
            _console.Rows,
            Has.Some.StartsWith("64|SERIES|NONE|0|1|").And.Some.EndsWith("2 series").And.Some.Contains("|MARK|")
                .And.Some.EndsWith("8 samples from 2023-11-14T22:13:20Z to 2023-11-14T22:13:23Z"));
    }

    [Test]
    public void Run_WithSamples_ShowsLabelsTimestampsAndValues()
    {
        InspectWalVerb.Run(_database.WalPath, true, _console.Console);

        string[] rows = [.. _console.Rows];
        Assert.That(rows, Has.Some.EndsWith("|cpu{host=\"a\"}").And.Some.EndsWith("|cpu{host=\"b\"}"));
        Assert.That(rows, Has.Some.EndsWith("|2023-11-14T22:13:21Z|2.5").And.Some.EndsWith("|2023-11-14T23:13:23Z|stale"));
    }

    [Test]
    public void Run_OneSegment_ShowsOnlyThatSegment()
    {
        SmallDatabase.Truncate(_database.Segments[0], MarkBytes);

        int exitCode = InspectWalVerb.Run(_database.Segments[1], false, _console.Console);

        Assert.That(exitCode, Is.Zero, _console.Text);
        Assert.That(_console.Text, Does.Contain(_database.Segments[1]).And.Not.Contain(_database.Segments[0]));
    }

    [Test]
    public void Run_OneSegment_ReportsSamplesOfSeriesLostInEarlierSegment()
    {
        SmallDatabase.Flip(_database.Segments[0], FirstPayloadOffset);

        int exitCode = InspectWalVerb.Run(_database.Segments[1], false, _console.Console);

        Assert.That(exitCode, Is.EqualTo(1), _console.Text);
        Assert.That(
            _console.Text, Does.Contain($"{_database.Segments[1]} is corrupt at byte {FirstRecordOffset}: 8 samples belong to series whose record is lost"));
    }

    [TestCase(0)]
    [TestCase(1)]
    public void Run_FlippedByte_ReportsRecord(int segment)
    {
        string path = _database.Segments[segment];
        SmallDatabase.Flip(path, FirstPayloadOffset);

        int exitCode = InspectWalVerb.Run(_database.DataPath, false, _console.Console);

        Assert.That(exitCode, Is.EqualTo(1), _console.Text);
        Assert.That(_console.Text, Does.Contain($"{path} is corrupt at byte {FirstRecordOffset}: a record's checksum does not match"));
        Assert.That(_console.Rows, Has.Some.StartsWith("64|invalid|").And.Some.Contains("|SAMPLES|"), "Records after the corruption are shown.");
    }

    [Test]
    public void Run_FlippedHeaderByte_ReportsHeader()
    {
        SmallDatabase.Flip(_database.Segments[0], 20);

        int exitCode = InspectWalVerb.Run(_database.DataPath, false, _console.Console);

        Assert.That(exitCode, Is.EqualTo(1), _console.Text);
        Assert.That(_console.Text, Does.Contain($"{_database.Segments[0]} is corrupt at byte 0: the segment header is invalid"));
    }

    [Test]
    public void Run_EarlierSegmentTruncated_ReportsEndOffset()
    {
        string path = _database.Segments[0];
        SmallDatabase.Truncate(path, MarkBytes); // removes exactly the final MARK record, so the remaining records look intact

        int exitCode = InspectWalVerb.Run(_database.DataPath, false, _console.Console);

        Assert.That(exitCode, Is.EqualTo(1), _console.Text);
        Assert.That(_console.Text, Does.Contain($"{path} is corrupt at byte {new FileInfo(path).Length}: the file is truncated"));
    }

    [Test]
    public void Run_LastSegmentTruncated_ReportsTornWrite()
    {
        string path = _database.Segments[1];
        long markOffset = new FileInfo(path).Length - MarkBytes;
        SmallDatabase.Truncate(path, 1);

        int exitCode = InspectWalVerb.Run(_database.DataPath, false, _console.Console);

        Assert.That(exitCode, Is.Zero, "A torn write is expected after a crash and is truncated at startup.");
        Assert.That(_console.Text, Does.Contain($"{path} ends in a torn write at byte {markOffset}:"));
    }

    [Test]
    public void Run_CorruptWal_ChangesNoFile()
    {
        SmallDatabase.Flip(_database.Segments[0], FirstPayloadOffset);
        SmallDatabase.Truncate(_database.Segments[1], 1);
        Dictionary<string, string> before = _database.ReadFiles();

        InspectWalVerb.Run(_database.DataPath, true, _console.Console);

        Assert.That(_database.ReadFiles(), Is.EquivalentTo(before));
    }

    [TestCase("blocks")]
    [TestCase("MANIFEST")]
    [TestCase("nothing")]
    public void Run_NotAWal_Throws(string name) => Assert.That(
        () => InspectWalVerb.Run(Path.Combine(_database.DataPath, name), false, _console.Console),
        Throws.TypeOf<DataFolderException>().With.Message.Contains("is not a WAL segment"));
}
