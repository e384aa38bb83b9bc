using static Tsdb.Rules.Templates.TemplateNode;
using Kinds = Tsdb.Rules.Templates.TemplateToken.Kinds;

namespace Tsdb.Rules.Templates;

/// <summary>Parses the grammar of Go's <c>text/template</c> by recursive descent, and checks the names of variables and functions. Single use.</summary>
internal sealed class TemplateParser(string name, string text, bool isMessage)
{
    private readonly List<TemplateToken> _tokens = new TemplateLexer(name, text).Read();
    private List<string> _variables = ["$", .. TemplateExecutor.Predeclared.Select(variable => variable.Name)];
    private int _at;
    private int _depth;
    private bool _isInRange;

    /// <summary>The templates that <c>define</c> and <c>block</c> have named.</summary>
    public Dictionary<string, TemplateNode[]> Definitions { get; } = [];

    private TemplateToken Current => _tokens[_at];

    private int LastEnd => _tokens[_at - 1].Offset + _tokens[_at - 1].Text.Length;

    /// <exception cref="TemplateException">The text is invalid.</exception>
    public TemplateNode[] Parse()
    {
        TemplateNode[] nodes = ReadList();
        return Current.Kind == Kinds.End ? nodes : throw Error($"unexpected {{{{{Current.Text}}}}}");
    }

    private static bool IsBlank(TemplateNode[] nodes) => nodes.All(node => node is Plain plain && string.IsNullOrWhiteSpace(plain.Text));

    private TemplateException Error(string reason, int? offset = null) => TemplateException.At(name, text, offset ?? Current.Offset, reason);

    private TemplateException Unexpected(string context) =>
        Error(Current.Kind == Kinds.End ? "unexpected EOF: {{end}} is missing" : $"unexpected {GoText.Excerpt(Current.Text)} in {context}");

    private bool Accept(string word)
    {
        bool isFound = Current.Is(word);
        _at += isFound ? 1 : 0;
        return isFound;
    }

    private void Expect(string word, string context)
    {
        if (!Accept(word))
        {
            throw Unexpected(context);
        }
    }

    private void Descend()
    {
        if (++_depth > TemplateLimits.MaxNesting)
        {
            throw Error($"the template is nested more than {TemplateLimits.MaxNesting} levels deep");
        }
    }

    // Stops at the end of the text, or at the keyword of an {{else}} or an {{end}}.
    private TemplateNode[] ReadList()
    {
        var nodes = new List<TemplateNode>();
        while (Current.Kind != Kinds.End)
        {
            TemplateToken first = _tokens[_at++];
            if (first.Kind == Kinds.Text)
            {
                nodes.Add(new Plain(first.Offset, first.Text));
            }
            else if (Current.Is("else") || Current.Is("end"))
            {
                break;
            }
            else if (_depth == 0 && Accept("define"))
            {
                string defined = ReadName("define clause");
                Expect("}}", "define clause");
                Define(defined, first.Offset);
            }
            else
            {
                nodes.Add(ReadAction());
            }
        }

        return [.. nodes];
    }

    private TemplateNode ReadAction()
    {
        (_, string keyword, int offset, _) = Current;
        if (Accept("if") || Accept("with") || Accept("range"))
        {
            return ReadControl(keyword, offset);
        }

        if (Accept("break") || Accept("continue"))
        {
            Expect("}}", keyword);
            return _isInRange ? new Jump(offset, keyword == "break") : throw Error($"{{{{{keyword}}}}} outside {{{{range}}}}", offset);
        }

        if (Accept("template") || Accept("block"))
        {
            int nameOffset = Current.Offset;
            var call = new Call(offset, ReadName($"{keyword} clause"), keyword == "template" && Accept("}}") ? null : ReadPipeline($"{keyword} clause", "}}"));
            call = call with { ErrorOffset = nameOffset, End = _tokens[_at - 2].Offset + _tokens[_at - 2].Text.Length };
            if (keyword == "block")
            {
                Define(call.Name, offset);
            }

            return call;
        }

        return ReadPipeline("command", "}}");
    }

    private string ReadName(string context) =>
        Current is { Kind: Kinds.Literal, Text: ['"' or '`', ..] } && ReadTerm() is Constant { Value: string named } ? named : throw Unexpected(context);

    private void Define(string defined, int offset)
    {
        Descend();
        (List<string> variables, bool isInRange) = (_variables, _isInRange);
        (_variables, _isInRange) = (["$"], false);
        TemplateNode[] body = ReadList();
        Expect("end", "a definition");
        Expect("}}", "end");
        (_variables, _isInRange, _depth) = (variables, isInRange, _depth - 1);
        if (!IsBlank(body) && Definitions.TryGetValue(defined, out TemplateNode[]? earlier) && !IsBlank(earlier))
        {
            throw Error($"multiple definition of template {GoText.Excerpt(defined)}", offset);
        }

        if (!Definitions.TryAdd(defined, body) && !IsBlank(body))
        {
            Definitions[defined] = body;
        }
    }

    private Control ReadControl(string keyword, int offset)
    {
        Descend();
        (int variableCount, bool isInRange) = (_variables.Count, _isInRange);
        Pipeline subject = ReadPipeline(keyword, "}}");
        _isInRange |= keyword == "range";
        TemplateNode[] body = ReadList();
        _isInRange = isInRange;
        TemplateNode[] otherwise = [];
        bool hasElse = Accept("else");
        if (hasElse && keyword != "range" && Accept(keyword))
        {
            otherwise = [ReadControl(keyword, Current.Offset)]; // shares the {{end}}
        }
        else
        {
            if (hasElse)
            {
                Expect("}}", "else");
                otherwise = ReadList();
            }

            Expect("end", keyword);
            Expect("}}", "end");
        }

        _variables.RemoveRange(variableCount, _variables.Count - variableCount);
        _depth--;
        return new Control(offset, keyword, subject, body, otherwise);
    }

    private Pipeline ReadPipeline(string context, string end)
    {
        int offset = Current.Offset;
        var variables = new List<string>();
        if (context == "range" && Current.Kind == Kinds.Variable && _tokens[_at + 1].Is(","))
        {
            variables.Add(Current.Text);
            _at += 2;
        }

        bool assigns = false;
        if (Current.Kind == Kinds.Variable && (_tokens[_at + 1].Is(":=") || _tokens[_at + 1].Is("=")))
        {
            variables.Add(Current.Text);
            assigns = _tokens[_at + 1].Is("=");
            _at += 2;
        }
        else if (variables.Count > 0)
        {
            throw Error("range can only initialize one or two variables");
        }

        _variables.AddRange(variables.Where(variable => !assigns || !_variables.Contains(variable)));
        if (_variables.Count > TemplateLimits.MaxVariables)
        {
            throw Error($"more than {TemplateLimits.MaxVariables} variables are in scope", offset);
        }

        var commands = new List<TemplateNode[]>();
        while (!Accept(end))
        {
            commands.Add(ReadCommand());
            if (commands is [_, .., [Constant or Dot, ..] last])
            {
                throw Error($"non executable command in pipeline stage {commands.Count}", last[0].Offset);
            }

            if (!Accept("|") && !Current.Is(end))
            {
                throw Current.Is("}}") ? Error("unclosed left paren") : Unexpected("operand");
            }
        }

        return commands.Count > 0 ? new Pipeline(offset, [.. variables], assigns, [.. commands]) : throw Error($"missing value for {context}", offset);
    }

    private TemplateNode[] ReadCommand()
    {
        var operands = new List<TemplateNode> { ReadOperand() };
        while (Current.FollowsSpace && !Current.Is("|") && !Current.Is(")") && !Current.Is("}}"))
        {
            operands.Add(ReadOperand());
        }

        return [.. operands];
    }

    private TemplateNode ReadOperand()
    {
        var names = new List<string>();
        bool beginsWithField = Current.Kind == Kinds.Field;
        TemplateNode term = beginsWithField ? new Dot(Current.Offset) : ReadTerm();
        int errorOffset = !beginsWithField ? Current.Offset : _tokens[_at + 1] is { Kind: Kinds.Field, FollowsSpace: false } next ? next.Offset : term.Offset;
        while (Current.Kind == Kinds.Field && (!Current.FollowsSpace || (beginsWithField && names.Count == 0)))
        {
            names.Add(!beginsWithField && term is Constant or Dot ? throw Unexpected("operand") : _tokens[_at++].Text[1..]);
        }

        return names.Count == 0 ? term with { End = LastEnd } : new Members(term.Offset, term, [.. names]) { End = LastEnd, ErrorOffset = errorOffset };
    }

    private TemplateNode ReadTerm()
    {
        (Kinds kind, string word, int offset, _) = Current;
        if (Accept("("))
        {
            Descend();
            Pipeline inner = ReadPipeline("parenthesized pipeline", ")");
            _depth--;
            return inner with { Offset = offset };
        }

        TemplateNode term = (kind, word) switch
        {
            (Kinds.Literal, _) => new Constant(offset, TemplateLiteral.Parse(word) ?? throw Error($"invalid constant {GoText.Excerpt(word)}")),
            (Kinds.Variable, _) => _variables.Contains(word) ? new Variable(offset, word) : throw Error($"undefined variable {GoText.Excerpt(word)}"),
            (Kinds.Symbol, ".") => new Dot(offset),
            (Kinds.Word, "true" or "false") => new Constant(offset, word == "true"),
            (Kinds.Word, "nil") => new Constant(offset, null),
            (Kinds.Word, not ("block" or "break" or "continue" or "define" or "else" or "end" or "if" or "range" or "template" or "with")) =>
                TemplateFunctions.IsDefined(word, isMessage) ? new Function(offset, word) : throw Error($"function {GoText.Excerpt(word)} not defined"),
            _ => throw Unexpected("operand"),
        };
        _at++;
        return term;
    }
}
