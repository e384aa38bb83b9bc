namespace Tsdb.Rules.Templates;

/// <summary>A label or annotation of an alerting rule, in the language of Go's <c>text/template</c> with Prometheus' functions. Thread-safe.</summary>
/// <remarks>Only the text given to <see cref="Parse"/> is ever parsed; label values are data. <see cref="TemplateLimits"/> has the bounds.</remarks>
internal sealed class Template
{
    private const int DeclarationBytes = 112; // Prometheus puts the declarations of $labels and the like before the first line
    private const int MaxQuotedLength = 500;

    private readonly string _name;
    private readonly Parsed? _parsed; // null for a text without actions

    private Template(string name, string text, Parsed? parsed) => (_name, Text, _parsed) = (name, text, parsed);

    /// <summary>The source text.</summary>
    public string Text { get; }

    /// <summary>Parses a template.</summary>
    /// <param name="name">Its name, for errors.</param>
    /// <param name="text">Its source text.</param>
    /// <param name="isMessage">True to allow the functions that Alertmanager has for its messages.</param>
    /// <exception cref="TemplateException">The text is invalid.</exception>
    public static Template Parse(string name, string text, bool isMessage = false)
    {
        if (!text.Contains("{{", StringComparison.Ordinal))
        {
            return new Template(name, text, null);
        }

        TemplateParser parser = text.Length <= TemplateLimits.MaxLength ? new(name, text, isMessage)
            : throw new TemplateException(name, 1, 1, $"the template is longer than {TemplateLimits.MaxLength} characters");
        return new Template(name, text, new Parsed(parser.Parse(), parser.Definitions, new TemplatePatterns()));
    }

    /// <summary>Expands the template. If execution fails, the result is <c>&lt;error expanding template: …&gt;</c>.</summary>
    /// <exception cref="OperationCanceledException">The token is canceled.</exception>
    public string Expand(TemplateData data, out bool hasFailed, CancellationToken cancellationToken)
    {
        hasFailed = false;
        if (_parsed is null)
        {
            return Text;
        }

        var executor = new TemplateExecutor(_parsed.Definitions, new Expansion(data, _parsed.Patterns, cancellationToken));
        try
        {
            return executor.Execute(_parsed.Nodes);
        }
        catch (ExpansionException error)
        {
            hasFailed = true;
            return $"<error expanding template: error executing template {_name}: template: {_name}:{Describe(executor)}: {error.Message}>";
        }
    }

    // Unit tests of rules compare this text, so it is that of Prometheus, whose columns count bytes from 0.
    private string Describe(TemplateExecutor executor)
    {
        (TemplateNode first, TemplateNode last) = executor.Place;
        ReadOnlySpan<char> before = Text.AsSpan(0, first.ErrorOffset);
        int lineStart = before.LastIndexOf('\n') + 1;
        int column = System.Text.Encoding.UTF8.GetByteCount(before[lineStart..]) + (lineStart == 0 ? DeclarationBytes : 0);
        string source = Text[first.Offset..Math.Min(last.End, first.Offset + MaxQuotedLength)];
        source = first is TemplateNode.Call ? $"{{{{{source}}}}}" : source;
        return $"{1 + before.Count('\n')}:{column}: executing {GoText.Quote(executor.Definition ?? _name)} at <{source}>";
    }

    private sealed record Parsed(TemplateNode[] Nodes, Dictionary<string, TemplateNode[]> Definitions, TemplatePatterns Patterns);
}
