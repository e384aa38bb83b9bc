using System.Collections.Concurrent;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tsdb.Repository.Tests;

/// <summary>A Roslyn semantic model of a project under src, used to find type dependencies between files without building.</summary>
/// <remarks>Referenced projects are also loaded from source. Only packages that this test project references can be resolved.</remarks>
internal sealed class ProjectSources
{
    private static readonly ConcurrentDictionary<string, Lazy<ProjectSources>> Cache = new();

    private static readonly CSharpParseOptions Options = new(LanguageVersion.Preview, DocumentationMode.None);

    private static readonly MetadataReference[] Libraries =
    [
        .. from path in ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
           select MetadataReference.CreateFromFile(path),
    ];

    private readonly string _directory;
    private readonly CSharpCompilation _compilation;

    private ProjectSources(string name)
    {
        _directory = Path.Combine(Repository.Root, "src", name);
        XDocument project = XDocument.Load(Path.Combine(_directory, $"{name}.csproj"));
        IEnumerable<MetadataReference> projects = project.Descendants("ProjectReference")
            .Select(reference => Of(Path.GetFileNameWithoutExtension((string)reference.Attribute("Include")!)))
            .SelectMany(other => other._compilation.References.OfType<CompilationReference>().Append(other._compilation.ToMetadataReference()));

        IEnumerable<string> files = Repository.SourceFiles.Where(IsInProject);
        SyntaxTree[] trees = [.. files.AsParallel().Select(file => CSharpSyntaxTree.ParseText(File.ReadAllText(file), Options, file))];
        SyntaxTree usings = CSharpSyntaxTree.ParseText(ImplicitUsings((string)project.Root!.Attribute("Sdk")!), Options);
        _compilation = CSharpCompilation.Create(
            name, [.. trees, usings], [.. Libraries, .. projects.Distinct()], new(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true));
    }

    /// <summary>The directories that contain source files, relative to the project.</summary>
    public IEnumerable<string> Directories => _compilation.SyntaxTrees
        .Where(IsInProject)
        .Select(tree => TypeUse.DirectoryOf(Relative(tree)))
        .Distinct()
        .Order(StringComparer.Ordinal);

    /// <summary>Loads a project's sources, or returns the cached instance.</summary>
    public static ProjectSources Of(string name) => Cache.GetOrAdd(name, static name => new(() => new ProjectSources(name))).Value;

    /// <summary>
    /// Finds the distinct type dependencies between the project's files. Values passed through without naming their type or its members are ignored.
    /// </summary>
    /// <remarks>
    /// Identifiers that do not start with an uppercase letter (locals and private fields) are skipped, because symbol lookup dominates the run time.
    /// </remarks>
    public IEnumerable<TypeUse> FindUses() => _compilation.SyntaxTrees.Where(IsInProject).AsParallel().SelectMany(FindUses);

    private HashSet<TypeUse> FindUses(SyntaxTree tree)
    {
        SemanticModel model = _compilation.GetSemanticModel(tree);
        IEnumerable<TypeUse> uses =
            from node in tree.GetRoot().DescendantNodes(node => node is not UsingDirectiveSyntax)
            where node is ImplicitObjectCreationExpressionSyntax || (node is SimpleNameSyntax name && char.IsAsciiLetterUpper(name.Identifier.Text[0]))
            let info = model.GetSymbolInfo(node)
            let symbol = info.Symbol ?? info.CandidateSymbols.FirstOrDefault()
            let type = symbol as INamedTypeSymbol ?? symbol?.ContainingType
            let declaration = type?.DeclaringSyntaxReferences.FirstOrDefault()?.SyntaxTree
            where declaration is not null && declaration != tree && IsInProject(declaration)
            select new TypeUse(Relative(tree), type.Name, Relative(declaration));

        return [.. uses];
    }

    private static string ImplicitUsings(string sdk) =>
        string.Concat(
            from name in (string[])
            [
                "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading", "System.Threading.Tasks",
                .. sdk.EndsWith(".Web", StringComparison.Ordinal) ? WebUsings : [],
            ]
            select $"global using global::{name};");

    private static readonly string[] WebUsings =
    [
        "System.Net.Http.Json", "Microsoft.AspNetCore.Builder", "Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Http", "Microsoft.AspNetCore.Routing",
        "Microsoft.Extensions.Configuration", "Microsoft.Extensions.DependencyInjection", "Microsoft.Extensions.Hosting", "Microsoft.Extensions.Logging",
    ];

    private bool IsInProject(SyntaxTree tree) => IsInProject(tree.FilePath);

    private bool IsInProject(string file) => file.StartsWith(_directory + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    private string Relative(SyntaxTree tree) => Path.GetRelativePath(_directory, tree.FilePath).Replace('\\', '/');
}
