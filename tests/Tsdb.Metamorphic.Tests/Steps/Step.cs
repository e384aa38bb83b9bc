using Tsdb.Metamorphic.Tests.Deployments;

namespace Tsdb.Metamorphic.Tests.Steps;

/// <summary>A part of a history. It depends on no other, so that any can be left out.</summary>
internal abstract record Step(string Text)
{
    /// <summary>The names of the operations that it has.</summary>
    public IReadOnlyList<string> Features { get; init; } = [];

    /// <summary>Variants that do less, for shrinking.</summary>
    public virtual IEnumerable<Step> Smaller => [];

    /// <summary>Returns where the drawn deployment differs from the plain one.</summary>
    public abstract Task<IReadOnlyList<Difference>> RunAsync(Deployment plain, Deployment drawn);

    public sealed override string ToString() => Text;
}

/// <summary>Happens only in the drawn deployment, and must change no answer.</summary>
internal sealed record Upkeep(string Text, Func<Deployment, Task> Do) : Step(Text)
{
    public override async Task<IReadOnlyList<Difference>> RunAsync(Deployment plain, Deployment drawn)
    {
        await Do(drawn);
        return [];
    }
}
