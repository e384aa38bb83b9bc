using Tsdb.Testing.Files;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

/// <summary>An interrupted import resumes after the last acknowledged line.</summary>
public sealed class ImportProgressTests
{
    private static readonly Uri Server = new("http://server");

    [Test]
    public async Task ReadAsync_AfterInterruption_ResumesAtFirstUnacknowledgedChunk()
    {
        using var directory = new TemporaryDirectory();
        var file = new FileInfo(directory["lines.txt"]);
        await File.WriteAllLinesAsync(file.FullName, Enumerable.Range(0, 10).Select(i => $"m v={i}"));
        var first = new Target(lost: "m v=4\nm v=5\n");
        await ImportAsync(first, directory, file);

        var second = new Target(lost: null);
        ImportProgress progress = await ImportAsync(second, directory, file);
        progress.Delete();
        var third = new Target(lost: null);
        await ImportAsync(third, directory, file);

        Assert.That(first.Received, Has.Count.EqualTo(4));
        Assert.That(second.Received, Is.EqualTo((string[])["m v=4\nm v=5\n", "m v=6\nm v=7\n", "m v=8\nm v=9\n"]), "resent from the lost chunk on");
        Assert.That(third.Received, Has.Count.EqualTo(5), "a completed import leaves no resume state");
    }

    [Test]
    public void Of_DifferentServerOrChangedFile_StartsFromBeginning()
    {
        using var directory = new TemporaryDirectory();
        var stateDirectory = new DirectoryInfo(directory["marks"]);
        var file = new FileInfo(directory["lines.txt"]);
        File.WriteAllText(file.FullName, "m v=1\n");
        ImportProgress progress = ImportProgress.Of(stateDirectory, file, Server, "csv");
        progress.AddInFlight(0, 1);
        progress.Acknowledge(0);

        Assert.That(ImportProgress.Of(stateDirectory, file, Server, "csv").Lines, Is.EqualTo(1));
        Assert.That(ImportProgress.Of(stateDirectory, file, new Uri("http://other"), "csv").Lines, Is.Zero);
        Assert.That(ImportProgress.Of(stateDirectory, file, Server, "csv 1:time:rfc3339").Lines, Is.Zero);
        File.WriteAllText(file.FullName, "m v=1\nm v=2\n");
        Assert.That(ImportProgress.Of(stateDirectory, new FileInfo(file.FullName), Server, "csv").Lines, Is.Zero);
    }

    [Test]
    public void Of_EarlierFileChanged_StartsTheLaterOnesOver()
    {
        using var directory = new TemporaryDirectory();
        string[] files = [directory["a"], directory["b"], directory["c"]];
        List<ImportProgress> Load() => ImportProgress.Of(new DirectoryInfo(directory["marks"]), files, Server, "", startsOver: false);
        Array.ForEach(files, file => File.WriteAllText(file, "m v=1 1\n"));
        foreach (ImportProgress progress in Load())
        {
            progress.AddInFlight(0, 1);
            progress.Acknowledge(0);
        }

        File.WriteAllText(files[1], "m v=10 1\n");

        Assert.That(Load().Select(progress => progress.Lines), Is.EqualTo((long[])[1, 0, 0]));
    }

    private static async Task<ImportProgress> ImportAsync(Target target, TemporaryDirectory directory, FileInfo file)
    {
        var progress = ImportProgress.Of(new DirectoryInfo(directory["marks"]), file, Server, "csv");
        await using FileStream bytes = file.OpenRead();
        await new LineImport(target, null, linesPerRequest: 2, _ => { }).ReadAsync(bytes, file.Name, progress, CancellationToken.None);
        return progress;
    }

    // Acknowledges every chunk immediately, except the lost one.
    private sealed class Target(string? lost) : ILineTarget
    {
        public List<string> Received { get; } = [];

        public ValueTask SendAsync(TextChunk chunk, CancellationToken cancellationToken)
        {
            string text = System.Text.Encoding.UTF8.GetString(chunk.Text.Span);
            if (text != lost)
            {
                Received.Add(text);
                new SendStats().AddSent(chunk);
            }

            return ValueTask.CompletedTask;
        }

        public Task CompleteAsync() => Task.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
