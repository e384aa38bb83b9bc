using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Storage.Tests.Databases;

public sealed partial class DatabaseListTests
{
    private const string Folder = "/data";
    private const string FilePath = "/data/DATABASES";

    private static readonly string[] Two = ["küche", "telegraf"];
    private static readonly StorageOptions Labelling = new() { MemtableBytes = 1 << 20, WalSegmentBytes = 1 << 20, LabelsDatabasesWhenNew = true };

    /// <summary>The worked example in docs/formats.md, section DATABASES: these bytes must be written, and must always stay readable.</summary>
    [Test]
    public async Task AddAsync_Example_WritesTheDocumentedBytes()
    {
        InMemoryFileSystem files = NewDisk();
        using (DatabaseList names = Open(files, beginsLabelled: true))
        {
            await names.AddAsync("telegraf");
            await names.AddAsync("telegraf");
            await names.AddAsync("küche");
        }

        Assert.That(Convert.ToHexStringLower(files.ReadAllBytes(FilePath)), Is.EqualTo(Convert.ToHexStringLower(Example())));
    }

    [Test]
    public void Open_Example_ReadsTheDocumentedNames()
    {
        InMemoryFileSystem files = NewDisk();
        files.WriteAllBytes(FilePath, Example());
        using DatabaseList names = Open(files);

        Assert.That(names.All, Is.EquivalentTo(Two));
        Assert.That(names.AreLabels, Is.True);
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task AddAsync_Names_SurviveACrashAndAreInSnapshots(bool beginsLabelled)
    {
        var files = new InMemoryFileSystem();
        string snapshot;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, options: Labelling with { LabelsDatabasesWhenNew = beginsLabelled }))
        {
            foreach (string name in Two)
            {
                await harness.Engine.Databases.AddAsync(name);
            }

            snapshot = await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None);
            files = files.Crash();
        }

        foreach (string folder in new[] { Folder, snapshot })
        {
            await using EngineHarness opened = await EngineHarness.OpenAsync(files, options: Labelling, folder: folder);
            Assert.That(opened.Engine.Databases.All, Is.EquivalentTo(Two), folder);
            Assert.That(opened.Engine.Databases.AreLabels, Is.EqualTo(beginsLabelled), "a data directory keeps its initial mode");
        }
    }

    [Test]
    public async Task Open_CreationWasInterrupted_IsStillLabeled()
    {
        var files = new InMemoryFileSystem();
        var images = new List<InMemoryFileSystem>();
        files.BeforeCall = (_, _) => images.Add(files.Crash());
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, options: Labelling))
        {
            files.BeforeCall = null;
        }

        Assert.That(images, Has.Count.GreaterThan(5));
        foreach (InMemoryFileSystem image in images)
        {
            await using EngineHarness opened = await EngineHarness.OpenAsync(image, options: Labelling);
            Assert.That(opened.Engine.Databases.AreLabels, Is.True);
        }
    }

    [Test]
    public async Task Open_AnyByteCorrupt_StaysLabeledAndIsRepairedByTheNextAdd()
    {
        for (int at = 0; at < Example().Length; at++)
        {
            InMemoryFileSystem files = NewDisk();
            byte[] bytes = Example();
            bytes[at] ^= 0x10;
            files.WriteAllBytes(FilePath, bytes);
            using var logging = new ListLoggerFactory();
            using (DatabaseList names = DatabaseList.Open(files, Folder, createLabeled: false, logging.Logger))
            {
                Assert.That(names.AreLabels, Is.True);
                Assert.That(names.All, Is.SubsetOf(Two));
                Assert.That(logging.Logger.Messages.Single().Message, Does.StartWith(FilePath), $"byte {at}");
                await names.AddAsync("new");
            }

            Assert.That(() => DatabaseFile.Check(files.ReadAllBytes(FilePath), FilePath), Throws.Nothing);
            using DatabaseList mended = Open(files);
            Assert.That(mended.All, Does.Contain("new"));
        }
    }

    [Test]
    public void Open_NewerVersion_IsRejected()
    {
        InMemoryFileSystem files = NewDisk();
        files.WriteAllBytes(FilePath, Records.RecordFormat.EncodeHeader(BitConverter.ToUInt64(Example()), 2));

        Assert.That(() => Open(files), Throws.TypeOf<DataFolderException>().With.Message.Contains("version 2"));
    }

    [Test]
    public async Task AddAsync_DiskFails_IsListedAndSavedWithTheNextName()
    {
        InMemoryFileSystem files = NewDisk();
        using DatabaseList names = Open(files);
        files.BeforeCall = (_, _) => throw new IOException("The disk is unavailable.");
        await names.AddAsync("first");
        Assert.That(names.All, Is.EqualTo(new[] { "first" }));
        files.BeforeCall = null;

        await names.AddAsync("second");

        using DatabaseList reopened = Open(files.Crash());
        Assert.That(reopened.All, Is.EquivalentTo(new[] { "first", "second" }));
    }

    [Test]
    public async Task AddAsync_TooManyNames_Keeps1000()
    {
        using DatabaseList names = Open(NewDisk());
        for (int i = 0; i < 1100; i++)
        {
            await names.AddAsync($"database {i}");
        }

        Assert.That(names.All, Has.Count.EqualTo(1000));
    }

    private static InMemoryFileSystem NewDisk()
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory(Folder);
        return files;
    }

    private static DatabaseList Open(InMemoryFileSystem files, bool beginsLabelled = false) =>
        DatabaseList.Open(files, Folder, beginsLabelled, NullLogger.Instance);

    private static byte[] Example()
    {
        string document = File.ReadAllText(Path.Combine(RepositoryPaths.Root, "docs", "formats.md")).ReplaceLineEndings("\n");
        Match example = Block().Match(document);
        Assert.That(example.Success, Is.True, "docs/formats.md must contain the example");
        return Convert.FromHexString(
            Address().Replace(example.Groups["lines"].Value, "").Replace(" ", "", StringComparison.Ordinal).Replace("\n", "", StringComparison.Ordinal));
    }

    [GeneratedRegex("```text DATABASES\n(?<lines>[^`]+)```")]
    private static partial Regex Block();

    [GeneratedRegex("^[0-9a-f]{4}  ", RegexOptions.Multiline)]
    private static partial Regex Address();
}
