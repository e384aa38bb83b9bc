using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Databases;

public sealed class DatabaseListTests
{
    private const string Folder = "/data";

    private static readonly string[] Two = ["küche", "telegraf"];
    private static readonly StorageOptions Labelling = new() { MemtableBytes = 1 << 20, WalSegmentBytes = 1 << 20 };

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
            Assert.That(opened.Engine.Databases.UnifiesDefault, Is.EqualTo(beginsLabelled), folder);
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
            Assert.That((opened.Engine.Databases.AreLabels, opened.Engine.Databases.UnifiesDefault), Is.EqualTo((true, true)));
        }
    }

    [Test]
    public async Task Open_WithoutTheFileUnified_KeepsTheModeOfItsCreation([Values] bool wasCreatedWithIt)
    {
        var files = new InMemoryFileSystem();
        await (await EngineHarness.OpenAsync(files, options: Labelling with { UnifiesDefaultWhenNew = wasCreatedWithIt })).DisposeAsync();
        if (wasCreatedWithIt)
        {
            Assert.That(Convert.ToHexStringLower(files.ReadAllBytes($"{Folder}/UNIFIED")), Is.EqualTo("54534442554e49460100000002fc326f"));
            files.DeleteFile($"{Folder}/UNIFIED");
        }

        await using EngineHarness opened = await EngineHarness.OpenAsync(files, options: Labelling);
        Assert.That(opened.Engine.Databases.UnifiesDefault, Is.EqualTo(wasCreatedWithIt));
    }

    [Test]
    public async Task TryAddAsync_TooManyNames_Keeps1000AndSaysSo()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());

        bool[] added = await Task.WhenAll(Enumerable.Range(0, 1100).Select(i => harness.Engine.Databases.TryAddAsync($"database {i}").AsTask()));

        Assert.That((added.Count(isAdded => isAdded), harness.Engine.Databases.Count), Is.EqualTo((1000, 1000)));
    }
}
