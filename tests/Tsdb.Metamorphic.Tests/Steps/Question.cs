using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Model.Errors;

namespace Tsdb.Metamorphic.Tests.Steps;

/// <summary>Must get the same rows, or the same refusal, from both deployments.</summary>
internal sealed record Question(string Text, Func<Caller, Task<string[]>> Ask) : Step(Text)
{
    /// <summary>True if the order of the rows is defined.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>True if it adds floats, whose last digits depend on the order.</summary>
    public bool IsComputed { get; init; }

    public static Question Of(Request request, Func<Reply, IEnumerable<string>> rowsOf, string body = "") =>
        new($"{request}{body}", async caller => await caller.SendAsync(request) switch
        {
            { IsSuccess: true } reply => [.. rowsOf(reply)],
            { Status: < 500 } reply => [$"error: {reply.Status} {reply.Text}"],
            var reply => throw new HttpRequestException($"{reply.Status} {reply.Text}"),
        });

    public static Question Of<T>(string text, Func<ITsdb, IAsyncEnumerable<T>> read) => new(text, async caller =>
    {
        string[] rows = [];
        try
        {
            await caller.UseAsync(async database => rows = await read(database).Select(record => $"{record}").ToArrayAsync());
            return rows;
        }
        catch (TsdbException refusal) when (refusal is not UnavailableException)
        {
            return [$"error: {refusal.ErrorCode}"];
        }
    });

    public async Task<string[]> AskAsync(Deployment deployment) => await Ask(await deployment.ReaderAsync());

    public override async Task<IReadOnlyList<Difference>> RunAsync(Deployment plain, Deployment drawn)
    {
        (string[] expected, string[] actual) = (await AskAsync(plain), await AskAsync(drawn));
        Coverage.CountAnswer(expected);
        IReadOnlyList<Difference> differences = Difference.Between(this, expected, actual, IsComputed);
        return differences is [] && IsOrdered ? Difference.Between(this, Numbered(expected), Numbered(actual), IsComputed) : differences;

        static string[] Numbered(string[] rows) => [.. rows.Select((row, index) => $"in place {index}: {row}")];
    }
}
