using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Deployments;

namespace Tsdb.Metamorphic.Tests.Steps;

/// <summary>Asks a question again and again during a change. Each row of an answer must be as before the change, or as after it.</summary>
/// <remarks>A deletion must also be seen whole or not at all.</remarks>
internal sealed record Race(Change Change, Question Question) : Step($"{Question}\n    during {Change}")
{
    private const int Readers = 3;

    public override IEnumerable<Step> Smaller => Change.Smaller.Select(part => new Race((Change)part, Question) { Features = Features });

    public override async Task<IReadOnlyList<Difference>> RunAsync(Deployment plain, Deployment drawn)
    {
        if (await Question.RunAsync(plain, drawn) is [_, ..] earlier)
        {
            return [.. earlier, .. await Change.RunAsync(plain, drawn)];
        }

        string[] before = await Question.AskAsync(plain);
        string outcome = await Change.ApplyAsync(plain);
        string[] after = await Question.AskAsync(plain);
        Task<string[][]> asking = AskAtOnce(await drawn.ReaderAsync());
        Task<string> changing = Task.Run(() => Change.ApplyAsync(drawn));
        List<string[]> answers = [.. await asking];
        for (int round = 0; !changing.IsCompleted; round++)
        {
            answers.AddRange(await AskAtOnce(await drawn.ReaderAsync()));
            await Task.Delay(Math.Min(round / 4 * round * round, 500)); // a change may wait seconds for a failover or a move
        }

        // If only one side has made the change, their answers have to differ.
        return Difference.Between(Change, [outcome], [await changing], isComputed: false) is [_, ..] ofChange
            ? ofChange
            : [.. answers.SelectMany(answer => Judge(answer, before, after)), .. await Question.RunAsync(plain, drawn)];
    }

    // A table or database that does not exist yet is an error in SQL, and has no rows.
    private static HashSet<string> RowsOf(string[] answer) => [.. answer.Where(row => !row.StartsWith("error: ", StringComparison.Ordinal))];

    // Readers that compete for the CPUs are interrupted at any point.
    private Task<string[][]> AskAtOnce(Caller reader) => Task.WhenAll(Enumerable.Range(0, Readers).Select(_ => Task.Run(() => Question.Ask(reader))));

    private IEnumerable<Difference> Judge(string[] answer, string[] before, string[] after)
    {
        (HashSet<string> seen, HashSet<string> old, HashSet<string> changed) = (RowsOf(answer), RowsOf(before), RowsOf(after));
        string[] missing = [.. old.Intersect(changed).Except(seen)];
        string[] extra = [.. answer.Except(before).Except(after)];
        if (missing is not [] || extra is not [])
        {
            return [new Difference(this, missing, extra)];
        }

        bool isWhole = Change.OnlyWrites || seen.SetEquals(old) || seen.SetEquals(changed);
        return isWhole ? [] : [new Difference(this, [.. old.Except(seen)], [.. seen.Except(changed)]) { IsPartOfDeletion = true }];
    }
}
