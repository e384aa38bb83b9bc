using System.Numerics;
using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Metamorphic.Tests.Drawing;
using Tsdb.Metamorphic.Tests.Steps;

namespace Tsdb.Metamorphic.Tests;

/// <summary>A deployment, and the steps in which it must not differ from a plain server.</summary>
internal sealed record History(int Seed, Layout Layout, Tuning Tuning, bool StartsFromRelease, IReadOnlyList<Step> Steps)
{
    public const string Release = "previous release";
    public const string Databases = "several databases";
    public const string Policies = "several policies";
    public const string Packs = "packs";

    /// <summary>The names of its layout, settings and operations.</summary>
    public IEnumerable<string> Features => Steps.SelectMany(step => step.Features).Append($"{Layout}")
        .Concat(StartsFromRelease ? [Release] : []).Concat(Tuning.PackRows > 0 ? [Packs] : []).Distinct();

    public static Layout LayoutOf(int seed) => (Layout)(seed % Enum.GetValues<Layout>().Length);

    /// <summary>Draws a history.</summary>
    /// <remarks>Each history lacks some operations, since one such as a drop or a compaction hides the faults that need it not to happen.</remarks>
    public static History Of(int seed, int length)
    {
        var random = new Random((int)BitOperations.Crc32C(0, (uint)seed)); // neighboring seeds would draw alike
        Layout layout = LayoutOf(seed);
        var draw = new Draw(random, "a")
        {
            Databases = random.Next(2) == 0 ? ["home"] : ["home", "home", "tsdb", Draw.Undeclared],
            Policies = random.Next(2) == 0 ? [null] : [null, null, "years"],
        };
        string[] places = [.. draw.Databases.Length > 1 ? [Databases] : (string[])[], .. draw.Policies.Length > 1 ? [Policies] : (string[])[]];
        Operation[] weighted =
        [
            .. from operation in Operation.All
               where operation.Fits(layout) && (operation.Only is not [] || !draw.OneIn(3))
               from _ in Enumerable.Range(0, operation.Weight)
               select operation,
        ];
        List<Step> steps = [];
        while (steps.Count < length)
        {
            Operation operation = draw.Pick(steps.Count < 4 ? [.. weighted.Where(Operation.OfWrites.Contains).DefaultIfEmpty(weighted[0])] : weighted);
            steps.Add(operation.Draw(draw) with { Features = [operation.Name, .. places] });
            draw.Questions.AddRange(steps.TakeLast(1).OfType<Question>());
        }

        steps.Add(OtherQuestions.Everything);
        steps.AddRange(draw.Tables.Distinct().Select(table => TableQuestions.Sql(table.Place, $"SELECT * FROM {table.Table}")));
        return new History(seed, layout, Tuning.Draw(random), StartsFromRelease: draw.OneIn(4) && CanStartFromRelease(layout), steps);
    }

    /// <summary>Returns false for a tenant, since the release's data is the default tenant's.</summary>
    public static bool CanStartFromRelease(Layout layout) => layout != Layout.Tenant;

    /// <summary>Runs the steps up to the first difference that no stated limit explains; null if there is none.</summary>
    public async Task<Failure?> RunAsync()
    {
        await using var plain = Deployment.Create(Layout.Server, Tuning.Plain);
        await using var drawn = Deployment.Create(Layout, Tuning);
        int count = 0;
        try
        {
            await plain.StartAsync();
            await (StartsFromRelease ? ReleasedStart.PrepareAsync(plain, drawn) : Task.CompletedTask);
            await drawn.StartAsync();
            await Deletions.Declarations.ApplyAsync(plain);
            await Deletions.Declarations.ApplyAsync(drawn);
            foreach (Step step in Steps)
            {
                History past = this with { Steps = [.. Steps.Take(++count)] };
                IReadOnlyList<Difference> differences = await step.RunAsync(plain, drawn);
                if (differences.Select(difference => StatedLimit.Unexplained(past, difference)).OfType<Difference>().FirstOrDefault() is { } unexplained)
                {
                    return new Failure(past, $"{unexplained}", IsException: false);
                }

                if (differences.Any(difference => difference.Step is Change))
                {
                    Coverage.Count("histories that ended at a change which only one side made");
                    break;
                }
            }

            return null;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return new Failure(this with { Steps = [.. Steps.Take(count)] }, $"{error}\n", IsException: true);
        }
    }

    public override string ToString() => $"{Layout} with {Tuning}{(StartsFromRelease ? $", from the {Release}" : "")}\n"
        + string.Concat(Steps.Select((step, index) => $"{index + 1,3} {step}\n"));
}

/// <summary>A history whose last step went wrong.</summary>
internal sealed record Failure(History History, string Finding, bool IsException)
{
    public override string ToString() => $"{History}{Finding}";
}
