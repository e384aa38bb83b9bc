using Tsdb.Ingest.RemoteWrite;
using Tsdb.Testing.Files;

namespace Tsdb.Ingest.Tests.Importing.Tables;

/// <summary>What is inferred for a new table (docs/decisions/0150). A line of the golden file is an input, with \n for its line ends, and its result.</summary>
public sealed class FrozenGuessTests
{
    private const string Arrow = "  =>  ";

    private static string GoldenPath => Path.Combine(RepositoryPaths.Recorded, "table-guesses.txt");

    [Test]
    public async Task Infer_RecordedInputs_GiveTheRecordedMappings()
    {
        string[] recorded = await File.ReadAllLinesAsync(GoldenPath);

        string[] inferred = await InferAsync(recorded);

        Assert.That(recorded, Has.Length.AtLeast(200));
        Assert.That(
            recorded.Zip(inferred).Where(line => line.First != line.Second).Select(line => $"\nwas {line.First}\nnow {line.Second}"),
            Is.Empty,
            "A changed line breaks users: the rows of their unchanged programs go to other columns, series or times. That is allowed only to end a loss or a " +
            $"wrong value. Then run the test {nameof(RecordGuesses)}, and add a row to docs/operating/upgrading.md.");
    }

    [Test]
    [Explicit("Rewrites the golden file. To add an input, append it as a line first.")]
    public async Task RecordGuesses() =>
        await File.WriteAllTextAsync(GoldenPath, string.Join('\n', await InferAsync(await File.ReadAllLinesAsync(GoldenPath))) + "\n");

    private static async Task<string[]> InferAsync(string[] lines) =>
        await Task.WhenAll(lines.Select(line => line.Split(Arrow)[0]).Select(async input => input + Arrow + await DescribeAsync(input)));

    // Messages are left out, since their wording may change.
    private static async Task<string> DescribeAsync(string input)
    {
        try
        {
            ConvertedTable table = await ConvertedTable.OfAsync(input.Replace("\\n", "\n", StringComparison.Ordinal) + "\n");
            if (table.Questions is [_, ..])
            {
                return $"asks for {string.Join(", ", table.Questions.Select(question => question.Parameter))}";
            }

            string lines = string.Join(" | ", table.Lines).Replace($" {ConvertedTable.ReceivedNs}", " now", StringComparison.Ordinal);
            return $"{table.Plan.Mapping!.Columns} | {lines}{(table.Errors.Count > 0 ? $" | {table.Errors.Count} rejected" : "")}";
        }
        catch (MalformedMessageException)
        {
            return "refused";
        }
    }
}
