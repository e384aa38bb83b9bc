using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Model.Errors;

namespace Tsdb.Metamorphic.Tests.Steps;

/// <summary>Changes both deployments, which must both accept it or both refuse it.</summary>
/// <param name="Text">What it does.</param>
/// <param name="Send">Makes the change, and returns its outcome.</param>
/// <param name="OnlyWrites">False if it deletes or defines something.</param>
internal sealed record Change(string Text, Func<Caller, Task<string>> Send, bool OnlyWrites) : Step(Text)
{
    /// <summary>Its request, unless it uses the API for .NET.</summary>
    public Request? Request { get; private init; }

    public override IEnumerable<Step> Smaller => Parts.Select(part => part with { Features = Features });

    private IEnumerable<Change> Parts { get; init; } = [];

    public static Change Of(Request request, bool onlyWrites, string body = "") =>
        new($"{request.Method} {request}{body}", async caller => OutcomeOf(await caller.SendAsync(request)), onlyWrites) { Request = request };

    public static Change Of(string text, Func<ITsdb, Task> change, bool onlyWrites) => new(text, caller => OutcomeOfAsync(caller.UseAsync(change)), onlyWrites);

    /// <summary>Returns a write of some items, whose smaller variants write a part of them.</summary>
    public static Change OfEach<T>(T[] items, Func<T[], Change> create)
    {
        int size = items.Length > 8 ? (items.Length + 1) / 2 : 1;
        IEnumerable<T[]> parts = Enumerable.Range(0, items.Length < 2 ? 0 : (items.Length + size - 1) / size)
            .Select(omitted => items.Where((_, index) => index / size != omitted).ToArray());
        return create(items) with { Parts = parts.Select(part => OfEach(part, create)) };
    }

    /// <summary>Lists the first items of a write.</summary>
    public static string Describe<T>(T[] items) =>
        string.Concat(items.Take(12).Select(item => $"\n      {item}")) + (items.Length > 12 ? $"\n      and {items.Length - 12} more" : "");

    public Task<string> ApplyAsync(Deployment deployment) => deployment.ChangeAsync(Send, OnlyWrites);

    public override async Task<IReadOnlyList<Difference>> RunAsync(Deployment plain, Deployment drawn) =>
        Difference.Between(this, [await ApplyAsync(plain)], [await ApplyAsync(drawn)], isComputed: false);

    private static string OutcomeOf(Reply reply) => reply switch
    {
        { Status: >= 500 } => throw new HttpRequestException($"{reply.Status} {reply.Text}"),
        { IsSuccess: true } when !reply.Text.Contains("\"error\":", StringComparison.Ordinal) => Deployment.Accepted,
        _ => $"refused: {reply.Status} {reply.Text}",
    };

    private static async Task<string> OutcomeOfAsync(Task change)
    {
        try
        {
            await change;
            return Deployment.Accepted;
        }
        catch (TsdbException refusal)
        {
            return $"refused: {refusal.ErrorCode}";
        }
    }
}
