using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Deployments;

namespace Tsdb.Metamorphic.Tests.Steps;

/// <summary>Imports an export of the drawn deployment into an empty server, which must then have the rows of the plain one.</summary>
/// <param name="Format">The name of the export's format.</param>
/// <param name="Export">Reads the file.</param>
/// <param name="Import">Takes the file as its body.</param>
/// <param name="Question">Reads all that the file has.</param>
internal sealed record Copy(string Format, Request Export, Request Import, Question Question) : Step($"copy as {Format} to an empty server")
{
    public override async Task<IReadOnlyList<Difference>> RunAsync(Deployment plain, Deployment drawn)
    {
        Reply file = await (await drawn.ReaderAsync()).RequireAsync(Export);
        await using var copy = Deployment.Create(Layout.Server, Tuning.Plain);
        await copy.StartAsync();
        await copy.Nodes[0].Caller.RequireAsync(Import.With(file.Text));
        return Difference.Between(this, await Question.AskAsync(plain), await Question.AskAsync(copy), isComputed: false);
    }
}
