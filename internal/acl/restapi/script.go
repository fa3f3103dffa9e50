package restapi

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/internal/strs"
)

// The script of 0.3 marks ambiguous paths with a header, and its policy denies them. A client that sets it
// only denies itself. The current script does the same, so that the EnvoyFilter can be replaced first.
const (
	pathHeader   = "x-sluice-path"
	pathKey      = "request.headers[" + pathHeader + "]"
	ambiguous    = "ambiguous"
	encodedSlash = "encoded-slash"

	oldScriptBody = `  local path, slashes = (request:headers():get(":path") or ""):match("^[^?]*"):gsub("%%2F", "/")
  if path:find("[^%w/._-]") or (path .. "/"):find("/%.%.?/") then
    request:headers():replace("` + pathHeader + `", "` + ambiguous + `")
  elseif slashes > 0 then
    request:headers():replace("` + pathHeader + `", "` + encodedSlash + `")
  end
`
	oldScript = "function envoy_on_request(request)\n" + oldScriptBody + "end\n"
)

// markScript is API.marksOf in Lua. It follows the tables bases and routes.
//
//nolint:dupword // Lua
const markScript = `local function relative(path)
  local in_api = #bases == 0
  for _, base in ipairs(bases) do
    if not in_api and (path .. "/"):sub(1, #base + 1) == base .. "/" then
      path, in_api = path:sub(#base + 1), true
    end
  end
  return "/" .. path:gsub("^/", ""):gsub("/$", ""), in_api
end
local function route_of(method, path)
  for _, route in ipairs(routes) do
    local name = route[1] == method and path:match(route[2])
    if name then
      return name, route[3], route[4]
    end
  end
end
local function mark(request, whole)
  local metadata, method = request:streamInfo():dynamicMetadata(), request:headers():get(":method")
  local function set(key, value)
    metadata:set("` + metadataNamespace + `", key, value)
  end
  local path, in_api = relative(whole)
  local name, word, verbs = route_of(in_api and method, path)
  if path:find("%%2F") then
    if not verbs or not name:find("%%2F") then
      return
    end
    set("` + slashMark + `", "/" .. name)
  end
  if word then
    set("` + requestMark + `", verbs and word .. "/" .. name or word)
  end
  for _, verb in ipairs(verbs or {}) do
    set(verb, "/" .. name)
    local topic = name:match("^(.*)%-key$") or name:match("^(.*)%-value$")
    if topic then
      set(verb .. "` + topicSuffix + `", "/" .. topic)
    end
  end
  if not word or word == "administer" then
    set("write` + pathSuffix + `", path)
    if method == "GET" or method == "HEAD" then
      set("read` + pathSuffix + `", path)
    end
  end
end
function envoy_on_request(request)
` + oldScriptBody + `  local whole = (request:headers():get(":path") or ""):match("^[^?]*")
  if whole:find("^/") and not whole:find("//") and request:headers():get("` + pathHeader + `") ~= "` + ambiguous + `" and not request:headers():get("` + groupHeader + `") then
    mark(request, whole)
  end
end
`

// Script returns the Lua for the server's EnvoyFilter. It does not depend on the Roles. Stored filters
// outlive a release, so a change to it, or to the routes, needs a new Format.
func (a *API) Script() string {
	var out strings.Builder
	fmt.Fprintf(&out, "local bases = %s\nlocal routes = {\n", luaList(a.BasePaths))
	pattern := strings.NewReplacer(segment, "([^/]+)", "-", "%-")
	for _, r := range routes[a.Resource()] {
		verbs := ""
		if r.on == named {
			verbs = ", " + luaList(verbsFor(a.Resource(), r.needs))
		}
		for _, path := range r.paths {
			if path == "/" || !strings.HasSuffix(path, "/") {
				fmt.Fprintf(&out, "  {%q, %q, %q%s},\n", r.method, "^"+pattern.Replace(path)+"$", r.word(), verbs)
			}
		}
	}
	return out.String() + "}\n" + markScript
}

func luaList(words []string) string {
	return "{" + strs.Join(words, ", ", strconv.Quote) + "}"
}

// WorksWith reports whether a policy for the API can rely on a script.
func (a *API) WorksWith(script string) bool {
	if !IsScript(script) {
		return false
	}
	script = strings.TrimSpace(script) + "\n"
	return script == oldScript && !a.IsCurrent() || script == a.Script()
}

// IsScript reports whether any version of Sluice wrote a script, for any server.
func IsScript(text string) bool { return strings.Contains(text, oldScriptBody) }
