using System.CommandLine;
using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary>
/// <c>loadgen compare</c>: compares the responses that <c>loadgen ask</c> saved from two servers. Prints one line per query, then <c>equal=count</c>.
/// </summary>
internal static class CompareVerb
{
    public static Command Create()
    {
        var answers = new Option<string>("--answers") { Description = "Directory with one server's responses", Required = true };
        var with = new Option<string>("--with") { Description = "Directory with the other server's responses", Required = true };
        var tolerance = new Option<double>("--tolerance") { Description = "Relative tolerance for values", DefaultValueFactory = _ => 1e-9 };
        var command = new Command("compare", "Compare the query results of two servers.") { answers, with, tolerance };
        command.SetAction(parsed =>
        {
            int equal = 0;
            foreach (string path in Directory.GetFiles(parsed.GetValue(answers)!, "*.json").Order(StringComparer.Ordinal))
            {
                QueryResponse one = QueryResponse.Parse(File.ReadAllBytes(path));
                QueryResponse other = QueryResponse.Parse(File.ReadAllBytes(Path.Combine(parsed.GetValue(with)!, Path.GetFileName(path))));
                string? difference = one.FindDifference(other, parsed.GetValue(tolerance));
                equal += difference is null ? 1 : 0;
                Console.Out.WriteLine($"{Path.GetFileNameWithoutExtension(path)}: {difference ?? $"equal, {one.SeriesCount} series"}");
            }

            Console.Out.WriteLine($"equal={equal}");
        });
        return command;
    }
}
